using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>An append being routed. One pooled buffer holds the peer request's header and payload.</summary>
internal abstract class PendingCall : RoutedCall
{
    private readonly TaskCompletionSource<RoutedAppend> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PartitionRouter _router;
    private readonly byte[] _request;
    private readonly int _headBytes;
    private readonly int _length;
    private readonly ProducerId? _producer;

    protected PendingCall(PartitionRouter router, PartitionId partition, int headBytes, int valueBytes, ProducerId? producer = null)
    {
        _router = router;
        Partition = partition;
        _producer = producer;
        Before = producer is { } id ? router.Producers.Add(partition, id, End) : Task.CompletedTask;
        _headBytes = headBytes;
        _length = checked(headBytes + valueBytes);
        _request = BytePool.Rent(_length);
    }

    public PartitionId Partition { get; }

    public Task<RoutedAppend> End => _end.Task;

    /// <summary>Completes when the producer's previous batch has completed.</summary>
    public Task Before { get; }

    /// <summary>
    /// True while the same producer's previous batch is pending. This batch could then reach the leader first, so an out-of-order sequence
    /// error is retried instead of being returned.
    /// </summary>
    public bool MayOvertake => !Before.IsCompleted;

    public override int Bytes => _length;

    public override bool IsAbandoned => false;

    /// <summary>The peer message kind for forwarding.</summary>
    public abstract MessageKind Kind { get; }

    /// <inheritdoc cref="PartitionOutages.IsLasting"/>
    protected bool IsOutageLasting => _router.Outages.IsLasting(Partition);

    /// <summary>The partition's current leader epoch, or null if its topic was deleted.</summary>
    protected LeaderEpoch? LeaderEpoch => _router.LeaderEpochOf(Partition);

    /// <summary>The payload. Valid until <see cref="Complete"/>.</summary>
    protected Memory<byte> Values => _request.AsMemory(_headBytes, _length - _headBytes);

    /// <summary>
    /// True if producer sequence numbers keep this append in order, so that it needs no forwarding pipeline (<see cref="AppendRun"/>).
    /// </summary>
    public abstract bool HasOwnOrder { get; }

    /// <summary>Appends on this node.</summary>
    public abstract ValueTask<AppendOutcome> AppendHere(IPartitionAppender appender);

    /// <summary>
    /// Encodes the request that forwards this append to a segment's leader. <paramref name="run"/> identifies the pipeline of ordered
    /// appends that it belongs to. The result is valid until the next call.
    /// </summary>
    public PeerPayload RequestFor(SegmentNumber segment, long run)
    {
        WriteHead(_request.AsSpan(0, _headBytes), new AppendRequestHeader(Partition, segment, run));
        return new PeerPayload(_request.AsMemory(0, _length));
    }

    public override Task<RetryReason?> TryAsync(TimeSpan timeout) => _router.TryAsync(this, timeout);

    public override void GiveUp(string reason) => Complete(new RoutedAppend(RoutingOutcome.Unavailable, default, reason));

    /// <summary>
    /// Completes the append with <paramref name="end"/> and returns null. Returns a retry reason instead if the append failed with a
    /// sequence error and may have overtaken the producer's previous batch.
    /// </summary>
    public RetryReason? TryComplete(ClusterMetadata state, bool mayOvertake, RoutedAppend end)
    {
        if (mayOvertake && end.Outcome is RoutingOutcome.OutOfOrder or RoutingOutcome.UnknownProducer)
        {
            return new RetryReason(state, "earlier batches of the producer have not reached a leader yet") { Before = Before };
        }

        Complete(end);
        return null;
    }

    /// <summary>
    /// Completes the append and returns its buffer to the pool. Call once, and never while a send attempt uses the buffer.
    /// </summary>
    public void Complete(RoutedAppend end)
    {
        BytePool.Return(_request);
        if (_producer is { } id)
        {
            _router.Producers.Remove(Partition, id, End);
        }

        if (end.Outcome == RoutingOutcome.Acknowledged)
        {
            _router.Outages.OnAccepted(Partition);
        }

        _end.SetResult(end);
    }

    /// <summary>Encodes the request header.</summary>
    protected abstract void WriteHead(Span<byte> into, in AppendRequestHeader header);
}
