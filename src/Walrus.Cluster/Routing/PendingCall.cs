using System.Buffers;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>An append of whatever form, with its request to another node in one piece: a head, which names the segment, and the values.</summary>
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
        _request = ArrayPool<byte>.Shared.Rent(_length);
    }

    public PartitionId Partition { get; }

    public Task<RoutedAppend> End => _end.Task;

    /// <summary>Completes when the batch that its producer sent before it has come to its end.</summary>
    public Task Before { get; }

    /// <summary>Whether that batch may still get in behind this one: then a leader's word that this one does not come next is not the last.</summary>
    public bool MayOvertake => !Before.IsCompleted;

    public override int Bytes => _length;

    public override bool IsAbandoned => false;

    /// <summary>Which request it is to another node.</summary>
    public abstract MessageKind Kind { get; }

    /// <summary>The values; they are this call's until <see cref="Complete"/>.</summary>
    protected Memory<byte> Values => _request.AsMemory(_headBytes, _length - _headBytes);

    /// <summary>Whether the call alone says where it belongs, so that it need not be sent behind those before it.</summary>
    public abstract bool HasOwnOrder { get; }

    /// <summary>Appends on this node.</summary>
    public abstract ValueTask<AppendOutcome> AppendHere(IPartitionAppender appender);

    /// <summary>The request to the leader of <paramref name="segment"/>; valid until the next.</summary>
    /// <param name="segment">The partition's open segment.</param>
    /// <param name="run">The number of the run that it goes with; 0 when it has an order of its own.</param>
    public PeerPayload RequestFor(SegmentNumber segment, long run)
    {
        WriteHead(_request.AsSpan(0, _headBytes), new AppendRequestHeader(Partition, segment, run));
        return new PeerPayload(_request.AsMemory(0, _length));
    }

    public override Task<RetryReason?> TryAsync(TimeSpan timeout) => _router.TryAsync(this, timeout);

    public override void GiveUp(string reason) => Complete(new RoutedAppend(RouteFate.Unavailable, default, reason));

    /// <summary>
    /// Ends it with a leader's answer, unless that refuses its number although the batch before it was still on its way (<paramref name="mayOvertake"/>): then
    /// it is tried again.
    /// </summary>
    public RetryReason? TryComplete(ClusterMetadata state, bool mayOvertake, RoutedAppend end)
    {
        if (mayOvertake && end.Fate is RouteFate.OutOfOrder or RouteFate.UnknownProducer)
        {
            return new RetryReason(state, "earlier batches of the producer have not reached a leader yet") { Before = Before };
        }

        Complete(end);
        return null;
    }

    /// <summary>Ends it; its memory goes back. Once, and never while an attempt has it in hand.</summary>
    public void Complete(RoutedAppend end)
    {
        ArrayPool<byte>.Shared.Return(_request);
        if (_producer is { } id)
        {
            _router.Producers.Remove(Partition, id, End);
        }

        _end.SetResult(end);
    }

    /// <summary>Writes what stands before the values.</summary>
    protected abstract void WriteHead(Span<byte> into, in AppendRequestHeader header);
}
