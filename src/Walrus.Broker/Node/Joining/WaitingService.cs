using System.Text.Json;
using Walrus.Peers;

namespace Walrus.Broker.Node.Joining;

/// <summary>
/// Responds to join requests with "waiting" while this node has no cluster. The first initial peer bootstraps a cluster only after all
/// other initial peers have responded this way, so a node that lost its data cannot start a second cluster.
/// </summary>
/// <param name="founds">Whether this node intends to bootstrap.</param>
internal sealed class WaitingService(bool founds) : IPeerRequestHandler
{
    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        JoinResponse response = new()
        {
            Cluster = Guid.Empty,
            IsWaiting = true,
            Founds = founds,
            Refusal = "the node does not belong to a cluster yet",
            MayPass = true,
        };
        return new ValueTask<PeerReply>(PeerReply.Answer(JsonSerializer.SerializeToUtf8Bytes(response, JoinJson.Default.JoinResponse)));
    }
}
