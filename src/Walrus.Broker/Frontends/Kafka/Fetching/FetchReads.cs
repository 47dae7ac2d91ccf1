using System.Runtime.InteropServices;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>
/// Reads the partitions of one Fetch request concurrently, within the request's limits and the node's memory budget. A request that waits
/// for <c>fetch.min.bytes</c> holds no buffers: it counts the bytes of new records, and reads them again when it is due. Not thread-safe.
/// </summary>
internal sealed class FetchReads(KafkaContext context, FetchSession session, KafkaCall call) : IDisposable
{
    /// <summary>The first Fetch version that supports zstd.</summary>
    private const short ZstdFrom = 10;

    /// <summary>
    /// A read that starts within this many records of the high watermark is served from memory, so it runs on the request's thread.
    /// </summary>
    private const int TailRecordsMax = 64;

    /// <summary>Limits the pool threads that one request can block on the disk.</summary>
    private const int BacklogReadsMax = 4;

    /// <summary>A read that takes longer than this counts as slow. The response and the other reads then stop waiting for it.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(50);

    private readonly FetchRequest _request = (FetchRequest)call.Fields;
    private readonly List<PendingRead> _sent = [];
    private MemoryLease? _lease;
    private long _heldBytes;
    private long _sentBytes;
    private int _inFlight;
    private int _prompt; // The first attempts in flight that do not count as slow yet.
    private bool _isCounting;
    private bool _isFull;

    /// <summary>The total size of the records that this request has found so far, across all partitions.</summary>
    public long FoundBytes { get; private set; }

    /// <summary>True if the request has found <c>fetch.min.bytes</c>, or the response is already full.</summary>
    public bool IsEnough => FoundBytes >= _request.BytesMin || _isFull;

    /// <summary>True if at least one read in flight is a first attempt, as opposed to a retry after a failure.</summary>
    public bool HasFirstAttempt { get; private set; }

    /// <summary>
    /// How much longer the response waits for the reads in flight: until the newest one has run for <see cref="SlowAfter"/>.
    /// </summary>
    public TimeSpan Grace { get; private set; }

    private long ResponseBytesMax => Math.Min(_request.BytesMax, KafkaLimits.FetchBytesMax);

    /// <summary>Collects the finished reads, and starts new ones in the session's order.</summary>
    public async ValueTask AdvanceAsync()
    {
        ResetTotals();
        foreach (SessionPartition partition in session.Active)
        {
            Collect(partition);
        }

        // The response's byte limit applies in request order, not in the order in which the reads finish.
        long earlierBytes = 0;
        foreach (SessionPartition partition in session.Active)
        {
            while (partition.NextOffset(earlierBytes) is { } from)
            {
                if (_lease is null && call.Responses is { } budget)
                {
                    // Reserve at least one maximum-size batch, because the first batch is returned regardless of the limits. Reserve at
                    // most twice the response limit, because a pooled buffer can be twice as large as its content.
                    TopicMetadata? topic = context.FindLocally(partition.Topic);
                    int batchBytes = topic?.Configuration.Extra.MessageBytesMax ?? context.Options.BatchBytesMax;
                    _lease = await budget.AcquireAsync(batchBytes, 2L * KafkaLimits.FetchBytesMax, call.Left);
                }

                if (!TryStart(partition, from, earlierBytes + partition.Found.Bytes))
                {
                    return;
                }
            }

            earlierBytes += partition.Found.Bytes;
            if (GraceOf(partition) > TimeSpan.Zero)
            {
                earlierBytes += partition.Read!.BytesMax;
            }
        }
    }

    /// <summary>
    /// Frees the buffers of a request that must wait for more records. Returns true if this call switches the request to counting mode, in
    /// which it counts the bytes of new records without keeping them.
    /// </summary>
    public bool ReleaseWhileWaiting()
    {
        if (_inFlight > 0)
        {
            return false;
        }

        bool starts = !_isCounting && FoundBytes > 0;
        if (starts)
        {
            _isCounting = true;
        }

        foreach (SessionPartition partition in session.Active)
        {
            partition.DropRead();
        }

        _lease?.Dispose();
        _lease = null;
        return starts;
    }

    /// <summary>Leaves counting mode. Returns true if the request was in that mode, so its records must now be read again.</summary>
    public bool StopCounting()
    {
        if (!_isCounting)
        {
            return false;
        }

        foreach (SessionPartition partition in session.Active)
        {
            partition.Rewind();
        }

        _isCounting = false;
        return true;
    }

    /// <summary>Returns a partition's part of the response. Call once for each active partition, in order.</summary>
    public (ReadOnlyMemory<byte> Records, (long Producer, long First)[]? Aborted) TakeRecords(SessionPartition partition)
    {
        if (partition.TakeOrParkRead(call.Responses, context.Time) is not { Result: { } result } read)
        {
            return default;
        }

        _sent.Add(read);
        if (partition is not { Rejection: null, Tail: { } tail })
        {
            return default;
        }

        // The first batch of a response may exceed the limits, so that a large batch cannot block a consumer.
        int bytesMax = (int)Math.Min(ResponseBytesMax - _sentBytes, partition.Request.BytesMax);
        ReadOnlyMemory<byte> committed = RecordBatches.Until(result.Batches, tail.HighWatermark);
        ReadOnlyMemory<byte> records = RecordBatches.Within(committed, bytesMax, hasFirst: _sentBytes == 0);
        if (records.IsEmpty && bytesMax == partition.Request.BytesMax)
        {
            // Merging or decompression can make a batch exceed a limit that its producer kept to. The partition would then starve for as
            // long as an earlier one has records.
            records = RecordBatches.SplitOversized(committed.Span, bytesMax);
        }

        _sentBytes += records.Length;
        RecordBatches.WriteLeaderEpoch(
            MemoryMarshal.AsMemory(records).Span, Epochs.NumberOf(read.Metadata.At(read.From) ?? read.Metadata.Last));
        if (result.Aborted is not { Count: > 0 } aborted)
        {
            return (records, null);
        }

        Offset end = RecordBatches.NextOf(records.Span);
        return (records, [.. aborted.Where(one => one.First < end).Select(static one => (one.Producer.Value, one.First.Value))]);
    }

    /// <summary>Resizes the memory reservation to the size of the buffers that the response holds.</summary>
    public void EndRequest()
    {
        long bytes = _sent.Sum(static read => SizeOf(read.Result!.Value));
        if (_lease is null && bytes > 0)
        {
            _lease = call.Responses?.Charge(0);
        }

        _lease?.Resize(bytes);
    }

    /// <summary>Returns the response's buffers to their pool.</summary>
    public void Dispose()
    {
        _sent.ForEach(static read => read.Release());
        _lease?.Dispose();
    }

    private static long SizeOf(in PartitionRead read) => read.Buffer?.Bytes ?? read.Batches.Length;

    private void ResetTotals()
    {
        FoundBytes = 0;
        HasFirstAttempt = false;
        Grace = TimeSpan.Zero;
        _heldBytes = 0;
        _inFlight = 0;
        _prompt = 0;
    }

    /// <summary>Starts a read. Returns false if this and all later partitions must wait for other reads or for the next request.</summary>
    private bool TryStart(SessionPartition partition, Offset from, long reservedBytes)
    {
        PartitionTail tail = partition.Tail!.Value;
        long wanted = Math.Min(partition.Request.BytesMax - partition.Found.Bytes, PortableSegment.PieceBytesMax);
        long free = ResponseBytesMax - reservedBytes;
        if (_lease is not null)
        {
            free = Math.Min(free, _lease.Bytes - _heldBytes);
        }

        bool isBacklog = tail.HighWatermark - from > TailRecordsMax;
        if (_prompt > 0)
        {
            bool hasTooManyReads = isBacklog && _prompt >= BacklogReadsMax;
            if (free < wanted || hasTooManyReads)
            {
                return false;
            }
        }
        else
        {
            bool isLeaseSpent = _lease is not null && _heldBytes >= _lease.Bytes;
            bool isFirst = reservedBytes == 0 && !isLeaseSpent;
            if (free <= 0 && !isFirst)
            {
                _isFull = true;
                return false;
            }
        }

        PartitionId id = partition.Id!.Value;
        int bytesMax = (int)Math.Max(Math.Min(wanted, free), 1);
        bool runsInBackground = isBacklog && session.Active.Count > 1;
        ValueTask<PartitionRead> read = runsInBackground ? new(BackgroundWork.Start(() => Read().AsTask())) : Read();
        Task<PartitionRead> task = session.WakingAsync(read, new PartitionRead(PartitionReadStatus.Unavailable, [], default));
        partition.BeginRead(new PendingRead(task, from, tail, bytesMax, context.Time.GetTimestamp()));
        FoundBytes -= partition.Found.Bytes;
        Collect(partition);
        return true;

        ValueTask<PartitionRead> Read()
        {
            bool areStored = call.Header.Version >= ZstdFrom;
            Offset? stableBelow = _request.IsReadCommitted ? tail.HighWatermark : null;
            return call.Client.IsMirror
                ? context.Services.Fetch.ReadBatchesAsync(id, from, bytesMax, areStored, stableBelow, call.Left)
                : context.Services.Fetch.ReadVisibleBatchesAsync(id, from, bytesMax, areStored, stableBelow, call.Left);
        }
    }

    /// <summary>Applies the partition's finished read, and adds the partition to the totals.</summary>
    private void Collect(SessionPartition partition)
    {
        partition.ResumeRead(context.View);
        partition.CollectRead(_isCounting);
        FoundBytes += partition.Found.Bytes;
        if (partition.Read is { Result: { } held })
        {
            _heldBytes += SizeOf(held);
        }
        else if (partition.Read is { } read)
        {
            _inFlight++;
            if (!partition.HasFailed)
            {
                HasFirstAttempt = true;
            }

            TimeSpan grace = GraceOf(partition);
            if (grace > TimeSpan.Zero)
            {
                _prompt++;
                _heldBytes += 2L * read.BytesMax;
                Grace = grace > Grace ? grace : Grace;
            }
        }
    }

    /// <summary>
    /// Returns the time left until the partition's current read counts as slow. Zero if there is no such read or it is a retry.
    /// </summary>
    private TimeSpan GraceOf(SessionPartition partition) =>
        partition is { Read: { Result: null } read, HasFailed: false }
            ? SlowAfter - context.Time.GetElapsedTime(read.StartedAt)
            : TimeSpan.Zero;
}
