using System.Buffers.Binary;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Provides the cluster time: the latest time that the clocks of a majority of the nodes have reached. A segment without replicas expires
/// by this time, so one wrong clock cannot expire it. Requires format level 2.
/// </summary>
internal sealed class ClusterClock(IClusterView view, INodeRpcClient calls, Func<bool> doubtsClock, TimeProvider time) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>This node's time in Unix milliseconds. A node that distrusts its clock reports 0, which expires nothing.</summary>
    private long Own => doubtsClock() ? 0 : Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), 0);

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Notices, Kind, this);

    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        byte[] response = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(response, Own);
        return new(PeerReply.Answer(response));
    }

    /// <summary>Returns the cluster time, or null unless a majority of the nodes respond and trust their clocks.</summary>
    public async Task<EntryTimestamp?> ReadAsync(CancellationToken cancellationToken)
    {
        long[] clocks = await Task.WhenAll(view.State.Nodes.Values
            .Where(static node => node.Status is NodeStatus.Alive or NodeStatus.Draining)
            .Select(node => AskAsync(node.Id, cancellationToken)));
        return clocks.OrderDescending().ElementAtOrDefault(clocks.Length / 2) is > 0 and var now ? new EntryTimestamp(now) : null;
    }

    private async Task<long> AskAsync(NodeId node, CancellationToken cancellationToken)
    {
        if (node == view.Own.Node)
        {
            return Own;
        }

        using NodeResponse response =
            await calls.AskAsync(node, ClusterChannels.Notices, Kind, PeerPayload.Empty, Timeout, cancellationToken);
        return response is { Fate: NodeResponseStatus.Answered, Payload.Length: sizeof(long) }
            ? BinaryPrimitives.ReadInt64LittleEndian(response.Payload.Span)
            : 0;
    }
}
