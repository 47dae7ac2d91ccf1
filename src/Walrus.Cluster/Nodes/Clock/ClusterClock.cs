using System.Buffers.Binary;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Provides the cluster time: the latest time that a majority of the nodes' clocks have reached. Retention uses it for segments that exist
/// only in the object store, so that one node's wrong clock cannot expire them early.
/// </summary>
internal sealed class ClusterClock(IClusterView view, INodeRpcClient calls, Func<bool> doubtsClock, TimeProvider time) : IPeerRequestHandler
{
    /// <summary>Clocks agree if they differ by at most this much. A stored arrival time can be late by as much.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromHours(1);

    private static readonly MessageKind Kind = new(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The payload that requests a node's time even if the node doubts it.</summary>
    private static readonly byte[] IncludesDoubted = [1];

    /// <summary>
    /// This node's time in Unix milliseconds, or 0 if its clock may be wrong. A time of 0 cannot make any segment expire.
    /// </summary>
    private long Own => doubtsClock() ? 0 : Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), 0);

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Notices, Kind, this);

    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        byte[] response = new byte[sizeof(long)];
        bool includesDoubted = request.Payload.Span.SequenceEqual(IncludesDoubted);
        BinaryPrimitives.WriteInt64LittleEndian(response, includesDoubted ? time.GetUtcNow().ToUnixTimeMilliseconds() : Own);
        return new(PeerReply.Answer(response));
    }

    /// <summary>
    /// Returns the cluster time. Returns null unless a majority of the nodes respond and consider their own clocks reliable.
    /// </summary>
    public Task<EntryTimestamp?> ReadAsync(CancellationToken cancellationToken) => ReadAsync(doubted: 0, cancellationToken);

    /// <summary>Returns the cluster time, and the skew if two clocks do not agree.</summary>
    public async Task<(EntryTimestamp? Time, ClockSkew? Skew)> CompareAsync(CancellationToken cancellationToken)
    {
        NodeId[] nodes = [.. NodesOf(view.State)];
        long?[] clocks = await QueryAsync(nodes, cancellationToken);
        return (ReachedByMajority(clocks, doubted: 0), ClockSkew.Find(nodes.Zip(clocks), Tolerance));
    }

    /// <summary>
    /// Returns the cluster time, or null unless a majority responds. An unreliable clock counts as agreeing with this node's, because every
    /// node doubts its clock after a long shutdown.
    /// </summary>
    public Task<EntryTimestamp?> EstimateAsync(CancellationToken cancellationToken) =>
        ReadAsync(doubted: time.GetUtcNow().ToUnixTimeMilliseconds(), cancellationToken);

    /// <summary>
    /// Returns a time to store as an arrival time, or null if an unreachable or unreliable clock could still change it. The cluster time is
    /// unsuitable, because it is too early if one node is down and another's clock is behind.
    /// </summary>
    public async Task<EntryTimestamp?> ReadConfirmedAsync(CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        long?[] clocks = await QueryAsync(NodesOf(state), cancellationToken);

        // Two clocks cannot outvote each other. A node that rejoins after the loss of its disk is the third.
        if (clocks is [> 0 and long one, > 0 and long other] && Math.Abs(one - other) > Tolerance.TotalMilliseconds)
        {
            IEnumerable<NodeId> joining = from node in state.Nodes.Values where node.Status == NodeStatus.Joining select node.Id;
            clocks = [.. clocks, .. await QueryAsync(joining, cancellationToken)];
        }

        return Confirm(clocks);
    }

    /// <summary>Returns how far the clock of each node that responds is ahead of this node's, to within half a second.</summary>
    public async Task<(NodeId Node, TimeSpan Ahead)[]> MeasureAsync(CancellationToken cancellationToken)
    {
        NodeId[] nodes = [.. NodesOf(view.State).Where(view.IsLive)];
        TimeSpan?[] offsets = await Task.WhenAll(nodes.Select(node => MeasureAsync(node, cancellationToken)));
        return [.. nodes.Zip(offsets).Where(static one => one.Second is not null).Select(static one => (one.First, one.Second!.Value))];
    }

    /// <summary>
    /// Returns the earliest time that a majority of the clocks have not passed. <paramref name="clocks"/> has null for an unreachable node,
    /// and 0 for an unreliable clock.
    /// </summary>
    internal static EntryTimestamp? Confirm(IReadOnlyList<long?> clocks)
    {
        long[] known = [.. clocks.OfType<long>().Where(static clock => clock > 0).Order()];
        int majority = (clocks.Count / 2) + 1;
        if (known.Length < majority)
        {
            return null;
        }

        (long earliest, long latest) = (known[^majority], known[majority - 1]);
        return known.Length == clocks.Count || latest - earliest <= Tolerance.TotalMilliseconds ? new EntryTimestamp(latest) : null;
    }

    /// <summary>Returns the nodes whose clocks count.</summary>
    internal static IEnumerable<NodeId> NodesOf(ClusterMetadata state) =>
        state.Nodes.Values.Where(static node => node.Status is NodeStatus.Alive or NodeStatus.Draining).Select(static node => node.Id);

    private static EntryTimestamp? ReachedByMajority(long?[] clocks, long doubted)
    {
        long now = clocks.Select(clock => clock == 0 ? doubted : clock ?? 0).OrderDescending().ElementAtOrDefault(clocks.Length / 2);
        return now > 0 ? new EntryTimestamp(now) : null;
    }

    private Task<long?[]> QueryAsync(IEnumerable<NodeId> nodes, CancellationToken cancellationToken) =>
        Task.WhenAll(nodes.Select(node => AskAsync(node, PeerPayload.Empty, cancellationToken)));

    private async Task<EntryTimestamp?> ReadAsync(long doubted, CancellationToken cancellationToken) =>
        ReachedByMajority(await QueryAsync(NodesOf(view.State), cancellationToken), doubted);

    private async Task<TimeSpan?> MeasureAsync(NodeId node, CancellationToken cancellationToken)
    {
        if (node == view.Own.Node)
        {
            return TimeSpan.Zero;
        }

        long began = time.GetTimestamp();
        long sentAt = time.GetUtcNow().ToUnixTimeMilliseconds();
        long? clock = await AskAsync(node, IncludesDoubted, cancellationToken);
        TimeSpan roundTrip = time.GetElapsedTime(began);
        return clock > 0 && roundTrip <= Timeout ? TimeSpan.FromMilliseconds(clock.Value - sentAt) - (roundTrip / 2) : null;
    }

    private async Task<long?> AskAsync(NodeId node, PeerPayload request, CancellationToken cancellationToken)
    {
        if (node == view.Own.Node)
        {
            return Own;
        }

        using NodeResponse response = await calls.AskAsync(node, ClusterChannels.Notices, Kind, request, Timeout, cancellationToken);
        return response is { Status: NodeResponseStatus.Answered, Payload.Length: sizeof(long) }
            ? BinaryPrimitives.ReadInt64LittleEndian(response.Payload.Span)
            : null;
    }
}
