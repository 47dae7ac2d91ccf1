using System.Buffers;
using System.Runtime.CompilerServices;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Reads with Kafka's <c>read_committed</c> isolation: stops at the first batch of an open transaction, and hides aborted records,
/// <see cref="HiddenRecords"/> and control batches. The producer's next transaction marker determines whether a batch is committed or
/// aborted, so any node can determine that from the log alone.
/// </summary>
internal sealed class CommittedReader(PartitionReader reader, IClusterView view, TimeProvider time) : IPartitionReader
{
    private const int AttemptsMax = 5;

    /// <summary>
    /// The largest consumer lag, in offsets, from which transaction markers and aborted records are excluded. A larger lag is reported
    /// uncorrected.
    /// </summary>
    private const int HiddenLagMax = 1_000;

    private const int RetryReadBytes = 64 * 1024;

    private readonly LargeReads _largeReads = new(time);
    private readonly MarkerLookAhead _lookAhead = new(reader, view, time);

    /// <summary>
    /// Caches the offset range that <see cref="SkipHiddenAsync"/> last found to contain only transaction markers and aborted records. The
    /// key is the partition's last segment.
    /// </summary>
    private readonly ConditionalWeakTable<SegmentMetadata, HiddenRange> _hidden = [];

    /// <summary>Bounds the reads of <see cref="SkipHiddenAsync"/>. Each can return a batch of the largest size.</summary>
    private readonly ConcurrencyLimit _lagReads = new(2);

    /// <summary>A queue learns a batch's size only by reading it, and a busy thread pool has many more threads than cores.</summary>
    private readonly ConcurrencyLimit _queueReads = new(Math.Max(2, Environment.ProcessorCount));

    /// <inheritdoc/>
    public ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        DecodeAsync(ReadBatchesAsync(partition, within: null, from, bytesMax, withRetries: false, cancellationToken), from, bytesMax);

    /// <inheritdoc/>
    public ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        _queueReads.StartAsync(() => ReadForQueueAsync(partition, from, bytesMax, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<PartitionRead> ReadSegmentAsync(SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        DecodeAsync(
            ReadBatchesAsync(segment.Partition, segment.Number, from, bytesMax, withRetries: false, cancellationToken), from, bytesMax);

    /// <inheritdoc/>
    public IPartitionWatch Watch() => reader.Watch();

    /// <summary>
    /// Reads uncompressed batches, omitting transaction markers and aborted batches. If <paramref name="within"/> is set, reads only that
    /// segment. Returns <see cref="PartitionReadStatus.AtEnd"/> if no batch is left to return before the end or before an open transaction.
    /// </summary>
    public async ValueTask<PartitionRead> ReadBatchesAsync(
        PartitionId partition, SegmentNumber? within, Offset from, int bytesMax, bool withRetries, CancellationToken cancellationToken)
    {
        for (Offset next = from; ; await Task.Yield())
        {
            PartitionRead read = await ReadDecidedAsync(new Range(partition, next, bytesMax) { Within = within }, cancellationToken);
            if (read.Status != PartitionReadStatus.Entries)
            {
                return read with { Next = next };
            }

            ReadOnlyMemory<byte> visible = read.Aborted is null ? read.Batches : WithoutAborted(read.Batches.Span, read.Aborted);
            if (!withRetries && HiddenRecords.Remove(visible.Span, next) is { } remaining)
            {
                visible = remaining.WrittenMemory;
            }
            else if (read.Aborted is null)
            {
                return read;
            }

            next = RecordBatches.NextOf(read.Batches.Span);
            read.Buffer?.Release();
            if (!visible.IsEmpty)
            {
                return read with { Batches = visible, Buffer = null };
            }

            bytesMax = Math.Clamp(2 * bytesMax, 4_096, PortableSegment.PieceBytesMax);
        }
    }

    /// <summary>
    /// Reads batches for a Kafka consumer, stopping at the first open transaction. Transaction markers and aborted batches are included,
    /// because the consumer filters them out using <see cref="PartitionRead.Aborted"/>. A transaction whose marker is not below
    /// <paramref name="highWatermark"/> may be treated as open.
    /// </summary>
    public ValueTask<PartitionRead> ReadDecidedAsync(
        PartitionId partition, Offset from, int bytesMax, bool areStored, Offset highWatermark, CancellationToken cancellationToken) =>
        ReadDecidedAsync(new Range(partition, from, bytesMax) { AreStored = areStored, Until = highWatermark }, cancellationToken);

    /// <summary>
    /// Moves a consumer's position past the markers, aborted records and hidden records that follow it, so that they do not count as lag.
    /// <paramref name="queue"/> is the group of a queue, which sees its own retries.
    /// </summary>
    public async ValueTask<Offset> SkipHiddenAsync(PartitionId partition, Offset position, Offset highWatermark, string? queue = null)
    {
        ClusterMetadata state = view.State;
        if (highWatermark - position is <= 0 or > HiddenLagMax || !MayHide(state) || state.FindPartition(partition) is not { } metadata)
        {
            return position;
        }

        if (_hidden.TryGetValue(metadata.Last, out HiddenRange? known) && known.Covers(position, highWatermark, queue))
        {
            return highWatermark;
        }

        HiddenRange found = await _lagReads.RunAsync(() => FindHiddenAsync(partition, position, queue), CancellationToken.None);
        if (found.To >= highWatermark)
        {
            _hidden.AddOrUpdate(metadata.Last, found);
        }

        return Offset.Min(found.To, highWatermark);
    }

    /// <summary>False if no offset of the cluster can be a marker, an aborted record or a retry.</summary>
    public static bool MayHide(ClusterMetadata state) => state.HasTransactions() || state.Queues.HasDeadLetterTopics;

    /// <summary>A read returns a whole batch, however large it is. Only this much of it is decoded, and the caller reads again.</summary>
    private static long DecodedBytesMax(int bytesMax) => Math.Max(4L * bytesMax, 2 * PortableSegment.PieceBytesMax);

    private static async ValueTask<PartitionRead> DecodeAsync(ValueTask<PartitionRead> reading, Offset from, int bytesMax) =>
        Copy(await reading, from, bytesMax);

    private static PartitionRead Copy(PartitionRead read, Offset from, int bytesMax)
    {
        IReadOnlyList<Entry> entries = RecordBatches.ReadLeading(read.Batches, from, DecodedBytesMax(bytesMax), lendsValues: false);
        read.Buffer?.Release();
        return read with { Entries = entries, Batches = default, Buffer = null };
    }

    private static ReadOnlyMemory<byte> WithoutAborted(ReadOnlySpan<byte> batches, IReadOnlyList<AbortedTransaction> aborted)
    {
        ArrayBufferWriter<byte> visible = new(batches.Length);
        HashSet<ProducerId> hidden = [];
        int next = 0;
        for (ReadOnlySpan<byte> rest = batches; RecordBatches.TryTake(ref rest, out BatchSummary batch); batches = rest)
        {
            if (next < aborted.Count && aborted[next].First == batch.First)
            {
                _ = hidden.Add(aborted[next++].Producer);
            }

            if (batch.Marker is { } marker)
            {
                _ = hidden.Remove(marker.Producer);
            }
            else if (
                batch.Kind == BatchKind.Plain || (batch is { Kind: BatchKind.Transactional, Producer.Id: var id } && !hidden.Contains(id)))
            {
                visible.Write(batches[..^rest.Length]);
            }
        }

        return visible.WrittenMemory;
    }

    /// <summary>
    /// Finds the aborted and the open transactions in the batches. <c>Open</c> has the first batch of each transaction without a marker.
    /// Returns null if there are no transactional batches or markers.
    /// </summary>
    private static (List<AbortedTransaction> Aborted, List<BatchSummary> Open)? FindTransactions(ReadOnlySpan<byte> batches)
    {
        (List<AbortedTransaction> Aborted, Dictionary<ProducerId, BatchSummary> Open)? found = null;
        while (RecordBatches.TryTake(ref batches, out BatchSummary batch))
        {
            if (batch.Kind == BatchKind.Plain)
            {
                continue;
            }

            (List<AbortedTransaction> aborted, Dictionary<ProducerId, BatchSummary> open) = found ??= ([], []);
            if (batch is { Kind: BatchKind.Transactional, Producer.Id: var producer })
            {
                _ = open.TryAdd(producer, batch);
            }
            else if (batch.Marker is { } marker && open.Remove(marker.Producer, out BatchSummary first) && !marker.IsCommit)
            {
                aborted.Add(new AbortedTransaction(marker.Producer, first.First));
            }
        }

        return found is { } some ? (some.Aborted, [.. some.Open.Values.OrderBy(static batch => batch.First)]) : null;
    }

    private async ValueTask<PartitionRead> ReadForQueueAsync(
        PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
    {
        PartitionRead read = await ReadBatchesAsync(partition, within: null, from, bytesMax, withRetries: true, cancellationToken);
        if (read.Batches.Length <= LargeReads.OrdinaryBytesMax)
        {
            IReadOnlyList<Entry> entries = RecordBatches.ReadLeading(read.Batches, from, DecodedBytesMax(bytesMax), lendsValues: true);
            return read with { Entries = entries, Batches = default };
        }

        IDisposable? permit = _largeReads.TryAcquire();
        if (permit is null)
        {
            // The batch is read again, so that a waiting queue holds no memory.
            read.Buffer?.Release();
            read = default;
            permit = await _largeReads.AcquireAsync(cancellationToken);
            read = await ReadBatchesAsync(partition, within: null, from, bytesMax, withRetries: true, cancellationToken);
        }

        // The records are copied, so that the queue's cache does not keep the whole batch.
        read = Copy(read, from, bytesMax);
        long bytes = read.Entries.Sum(static entry => (long)entry.Value.Length + (entry.Key?.Length ?? 0));
        if (bytes > LargeReads.OrdinaryBytesMax + DecodedBytesMax(bytesMax))
        {
            return read with { Buffer = new PooledValues(permit, bytes) };
        }

        permit.Dispose();
        return read;
    }

    /// <summary>Returns the offsets up to the next record that the consumer sees. They end early if a read fails.</summary>
    private async ValueTask<HiddenRange> FindHiddenAsync(PartitionId partition, Offset from, string? queue)
    {
        HashSet<string> owners = new(StringComparer.Ordinal);
        Offset next = from;
        for (int bytesMax = 1; next - from <= HiddenLagMax; bytesMax = RetryReadBytes)
        {
            PartitionRead read = await ReadBatchesAsync(partition, within: null, next, bytesMax, withRetries: true, CancellationToken.None);
            IReadOnlyList<Entry> leading = RecordBatches.ReadLeading(read.Batches, next, memoryMax: bytesMax, lendsValues: true);
            read.Buffer?.Release();
            foreach (Entry record in leading)
            {
                if (HiddenRecords.OwnerOf(record) is not { } owner || owner == queue)
                {
                    return new HiddenRange(from, record.Offset, owners);
                }

                owners.Add(owner);
                next = record.Offset.Next;
            }

            if (leading.Count == 0)
            {
                return new HiddenRange(from, read.Status == PartitionReadStatus.AtEnd ? read.Next : next, owners);
            }
        }

        return new HiddenRange(from, next, owners);
    }

    private async ValueTask<PartitionRead> ReadDecidedAsync(Range range, CancellationToken cancellationToken)
    {
        (PartitionId partition, Offset from, int bytesMax) = range;
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (await _lookAhead.IsStillUndecidedAsync(partition, from, range.Until, cancellationToken) && !range.IsBeyondSegment(view))
            {
                return new PartitionRead(PartitionReadStatus.AtEnd, [], default) { Undecided = from };
            }

            PartitionRead read = await (range.Within is { } segment
                ? reader.ReadSegmentBatchesAsync(new SegmentId(partition, segment), from, bytesMax, cancellationToken)
                : reader.ReadBatchesAsync(partition, from, bytesMax, range.AreStored, cancellationToken));
            if (FindTransactions(read.Batches.Span) is not var (aborted, open))
            {
                return read;
            }

            Dictionary<ProducerId, bool> isCommitted = [];
            LookAheadResult result = open.Count == 0
                ? new LookAheadResult(PartitionReadStatus.Entries)
                : await _lookAhead.ResolveAsync(partition, read, open, range.Until, isCommitted, cancellationToken);
            if (result.Status != PartitionReadStatus.Gone)
            {
                return Decide(read, aborted, open, isCommitted, result);
            }

            read.Buffer?.Release();
        }

        return new PartitionRead(PartitionReadStatus.Unavailable, [], default, "the partition kept changing during the read");
    }

    /// <summary>
    /// Truncates a read result before the first batch whose transaction is not known to be committed or aborted. If the search for
    /// transaction markers failed, returns an error only when the truncated result is empty.
    /// </summary>
    private static PartitionRead Decide(
        PartitionRead read,
        List<AbortedTransaction> aborted,
        List<BatchSummary> open,
        Dictionary<ProducerId, bool> isCommitted,
        LookAheadResult lookAhead)
    {
        Offset? undecided = null;
        foreach ((Offset first, _, _, ProducerStamp? producer) in open)
        {
            if (!isCommitted.TryGetValue(producer!.Value.Id, out bool outcome))
            {
                undecided = first;
                break;
            }

            if (!outcome)
            {
                aborted.Add(new AbortedTransaction(producer.Value.Id, first));
            }
        }

        _ = aborted.RemoveAll(transaction => transaction.First >= undecided);
        aborted.Sort(static (left, right) => left.First.CompareTo(right.First));
        bool isOpen = lookAhead.Status == PartitionReadStatus.Entries;
        read = read with { Aborted = aborted, Undecided = isOpen ? undecided : null };
        if (undecided is not { } end)
        {
            return read;
        }

        ReadOnlySpan<byte> batches = read.Batches.Span;
        if (RecordBatches.TryTake(ref batches, out BatchSummary leading) && leading.First < end)
        {
            return read with { Batches = RecordBatches.Until(read.Batches, end) };
        }

        read.Buffer?.Release();
        PartitionReadStatus status = isOpen ? PartitionReadStatus.AtEnd : PartitionReadStatus.Unavailable;
        return read with { Status = status, Reason = lookAhead.Reason, Batches = default, Buffer = null };
    }

    /// <summary>Offsets at which only the queues of the groups <paramref name="Owners"/> see a record.</summary>
    private sealed record HiddenRange(Offset From, Offset To, HashSet<string> Owners)
    {
        public bool Covers(Offset from, Offset to, string? queue) => From <= from && to <= To && (queue is null || !Owners.Contains(queue));
    }

    private readonly record struct Range(PartitionId Partition, Offset From, int BytesMax)
    {
        public SegmentNumber? Within { get; init; }

        public bool AreStored { get; init; }

        /// <summary>The offset at which the search for transaction markers may stop. If null, it continues to the log end.</summary>
        public Offset? Until { get; init; }

        public bool IsBeyondSegment(IClusterView view) =>
            Within is { } number && view.State.FindPartition(Partition)?.At(From)?.Number != number;
    }
}
