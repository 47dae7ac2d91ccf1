using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Sends one segment's replication messages to one follower. Sends one message per call, so that the segments that share the connection
/// take turns.
/// </summary>
internal sealed class FollowerLane(SegmentLeader leader, int index, NodeId node) : Sendable
{
    /// <summary>A reusable header buffer. Sends are never concurrent.</summary>
    private readonly byte[] _head = new byte[ReplicationCodec.AppendBytes];

    public int Index => index;

    public NodeId Node => node;

    /// <inheritdoc/>
    public override async ValueTask<bool> SendAsync(PeerLink link, CancellationToken cancellationToken)
    {
        if (leader.TakeMessage(index) is not var (message, batches))
        {
            return false;
        }

        using BatchReadResult? borrowed = batches;
        ReplicationCodec.Write(message, _head);
        PeerPayload payload = new(_head, borrowed?.Batches ?? default);
        if (await link.SendAsync(ClusterChannels.Replication, ReplicationCodec.AppendKind, payload, cancellationToken)
            != SendOutcome.Queued)
        {
            OnNoLink();
            return false;
        }

        leader.CountSent(message.BatchBytes);
        return leader.Wants(index);
    }

    /// <inheritdoc/>
    public override void OnNoLink() => leader.LinkLost(node);
}
