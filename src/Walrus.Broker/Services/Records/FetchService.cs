using System.Runtime.CompilerServices;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Reads committed records by offset or timestamp. Transaction markers and aborted records are filtered out, except for Kafka consumers.
/// </summary>
internal sealed class FetchService(IClusterView view, ITopicResolver resolver, IDataPlane data, MetadataLease lease, TimeProvider time)
{
    /// <summary>
    /// The error for a native read that stops at an open transaction. The response EMPTY cannot be used, because in a sealed segment it
    /// would make the client skip to the next segment.
    /// </summary>
    private static readonly BrokerError OpenTransaction = new(BrokerErrorCode.Unavailable, ErrorTexts.OpenTransaction);

    private readonly PartitionReader _reader = data.Reader;
    private readonly CommittedReader _committed = data.Committed;
    private readonly EntryLookup _entries = new(data.Committed);

    public MetadataLease Lease => lease;

    /// <inheritdoc cref="ITopicResolver.HasInjectedErrors"/>
    public bool HasInjectedErrors => resolver.HasInjectedErrors;

    /// <summary>Returns the next error that a test has injected for fetches of this topic.</summary>
    public BrokerError? TakeInjectedError(TopicMetadata topic) => HasInjectedErrors ? resolver.TryResolve(topic.Name)?.Error : null;

    /// <inheritdoc cref="IPartitionReader.Watch"/>
    public PartitionWatch Watch() => _reader.Watch();

    /// <summary>The partition's offsets as confirmed by its leader. Null when no leader can confirm them.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<ConfirmedPartition?> ConfirmAsync(
        PartitionId partition, CancellationToken cancellationToken, bool needsStable = false)
    {
        if ((view.State.FindPartition(partition) is { } before && view.IsCutOffFrom(before))
            || await data.Ends.FindEndsAsync(partition, needsStable, cancellationToken) is not var (segment, (committed, logEnd, stable))
            || view.State.FindPartition(partition) is not { Last: var last } metadata)
        {
            return null;
        }

        // If the segment has rolled over since the leader responded, use the new segment's base offset instead.
        ConfirmedPartition confirmed = segment == last.Number
            ? new ConfirmedPartition(metadata, Offset.Max(committed, last.Base), Offset.Max(logEnd, last.Base))
            : new ConfirmedPartition(metadata, last.Base, last.Base);

        // If the cluster has no transactions, the last stable offset equals the high watermark, so it needs the same adjustment.
        stable = stable == committed && !view.State.HasTransactions() ? confirmed.HighWatermark : stable;
        confirmed = confirmed with { StableEnd = stable < metadata.Start ? metadata.Start : stable };

        // No later Fetch on this node may report a lower high watermark.
        _reader.Watermarks.ApplyMetadata();
        _reader.Watermarks.Advance(new SegmentId(partition, last.Number), confirmed.HighWatermark);
        return confirmed;
    }

    /// <summary>Returns the last stable offset if this node leads the partition and the cluster has transactions.</summary>
    public Offset? FindLocalStableEnd(PartitionId partition, PartitionMetadata metadata) =>
        metadata.Last.Leader == view.Own && view.State.HasTransactions()
            ? data.Segments.FindStableEnd(new SegmentId(partition, metadata.Last.Number))
            : null;

    /// <inheritdoc cref="CommittedEnds.FindAsync"/>
    public ValueTask<Offset?> FindEndAsync(PartitionId partition, CancellationToken cancellationToken) =>
        data.Ends.FindAsync(partition, cancellationToken);

    /// <inheritdoc cref="CommittedEnds.FindStableAsync"/>
    public ValueTask<Offset?> FindStableEndAsync(PartitionId partition, CancellationToken cancellationToken) =>
        data.Ends.FindStableAsync(partition, cancellationToken);

    /// <inheritdoc cref="CommittedReader.SkipHiddenAsync"/>
    public ValueTask<Offset> SkipHiddenAsync(PartitionId partition, Offset position, Offset highWatermark) =>
        _committed.SkipHiddenAsync(partition, position, highWatermark);

    public ValueTask<TimeSearch> FindTimeAsync(PartitionId partition, EntryTimestamp timestamp, CancellationToken cancellationToken) =>
        _reader.FindTimeAsync(partition, timestamp, cancellationToken);

    /// <inheritdoc cref="LastRecords.FindAsync"/>
    public Task<Offset?> FindLastRecordsAsync(
        TopicMetadata topic, PartitionId partition, Offset end, long count, CancellationToken cancellationToken) =>
        LastRecords.Of(_committed, topic, partition).FindAsync(end, count, cancellationToken);

    /// <summary>Long polling: returns when the partition has a record at <paramref name="from"/>, on timeout or on cancellation.</summary>
    public async ValueTask WaitAsync(PartitionId partition, Offset from, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using PartitionWatch watch = Watch();
        watch.Add(partition);
        long began = time.GetTimestamp();
        for (TimeSpan left = timeout; left > TimeSpan.Zero; left = timeout - time.GetElapsedTime(began))
        {
            _ = watch.TakeChanged();
            if (watch.Find(partition) is not { } tail || cancellationToken.IsCancellationRequested
                || (tail.HighWatermark > from && !await IsHiddenAsync(partition, from)))
            {
                return;
            }

            await watch.WaitAsync(left, cancellationToken);
        }
    }

    public ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        _committed.ReadAsync(partition, from, bytesMax, cancellationToken);

    /// <summary>Like <see cref="ReadBatchesAsync(PartitionId, Offset, int, bool, Offset?, CancellationToken)"/>, without retries.</summary>
    public async ValueTask<PartitionRead> ReadVisibleBatchesAsync(
        PartitionId partition, Offset from, int bytesMax, bool areStored, Offset? stableBelow, CancellationToken cancellationToken)
    {
        PartitionRead read = await ReadBatchesAsync(partition, from, bytesMax, areStored, stableBelow, cancellationToken);
        if (HiddenRecords.RemoveForKafka(read.Batches.Span, from) is not { } visible)
        {
            return read;
        }

        read.Buffer?.Release();
        return read with { Batches = visible, Buffer = null };
    }

    /// <summary>
    /// Reads batches for a Kafka consumer. For a read_committed consumer, pass the high watermark as <paramref name="stableBelow"/>; the
    /// read then stops at the first open transaction. <paramref name="areStored"/> keeps batches in their producer's codec.
    /// </summary>
    public async ValueTask<PartitionRead> ReadBatchesAsync(
        PartitionId partition, Offset from, int bytesMax, bool areStored, Offset? stableBelow, CancellationToken cancellationToken)
    {
        PartitionRead read = await (stableBelow is { } highWatermark
            ? _committed.ReadDecidedAsync(partition, from, bytesMax, areStored, highWatermark, cancellationToken)
            : _reader.ReadBatchesAsync(partition, from, bytesMax, areStored, cancellationToken));
        if (ServedBatches.Convert(read.Batches.Span, bytesMax) is not { } served)
        {
            return read;
        }

        read.Buffer?.Release();
        if (served.Batches.IsEmpty)
        {
            served.Dispose();
            return new PartitionRead(PartitionReadStatus.Unavailable, [], read.Start, $"the batch at offset {from} cannot be decompressed");
        }

        return read with { Batches = served.Batches, Buffer = new PooledValues(served, served.BufferBytes) };
    }

    /// <summary>
    /// Reads batches from one segment for the native READ command. If the segment number is 0, the position's index is a partition offset.
    /// <c>Read</c> is null if there are no more records. If only transaction markers and aborted records remain and
    /// <paramref name="skipsHidden"/> is set, returns a placeholder batch that moves the client past them.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Result<(Offset Base, PartitionRead? Read)>> ReadBatchesAsync(
        SegmentPosition at, int bytesMax, bool skipsHidden, bool readsUncommitted, bool readsRetries)
    {
        Result<Location> found = await LocateAsync(at, isAbsolute: at.Segment.Value == 0);
        if (found.Error is { } missing)
        {
            return missing;
        }

        if (found.Value is not (var partition, var segment, { } from))
        {
            return (Offset.Zero, null);
        }

        PartitionRead read = await (
            !readsUncommitted
                ? _committed.ReadBatchesAsync(partition, segment?.Number, from, bytesMax, readsRetries, CancellationToken.None)
            : segment is null ? _reader.ReadBatchesAsync(partition, from, bytesMax, areStored: false, CancellationToken.None)
            : _reader.ReadSegmentBatchesAsync(new SegmentId(partition, segment.Number), from, bytesMax, CancellationToken.None));
        if (read.Status == PartitionReadStatus.AtEnd && read.Next > from && (skipsHidden || read.Next == segment?.SealedEnd))
        {
            read = read with { Status = PartitionReadStatus.Entries, Batches = ControlBatches.Placeholder(read.Next + -1, default) };
        }
        else if (read is { Status: PartitionReadStatus.AtEnd, Undecided: not null } && segment is { IsSealed: true })
        {
            return OpenTransaction;
        }

        return ErrorOf(read.Status, read.Reason, at, partition) is { } error
            ? error
            : (segment?.Base ?? Offset.Zero, read.Status == PartitionReadStatus.Entries ? read : default(PartitionRead?));
    }

    /// <summary>Reads one record and returns it with its segment's base offset. <c>Entry</c> is null at the end of the segment.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Result<(Offset Base, Entry? Entry)>> ReadEntryAsync(SegmentPosition at)
    {
        Result<Location> found = await LocateAsync(at, isAbsolute: false);
        if (found.Error is { } missing)
        {
            return missing;
        }

        if (found.Value is not (var partition, { } segment, { } from))
        {
            return (Offset.Zero, null);
        }

        if (!await _reader.MayServeAsync(partition.Topic))
        {
            // Check for stale metadata here, because a cache hit below would skip the reader's own check.
            return BrokerError.Unavailable(PartitionReader.StaleMetadata);
        }

        EntryRead read = await _entries.FindAsync(partition, segment, from, CancellationToken.None);
        if (read.Status == PartitionReadStatus.AtEnd && from < segment.SealedEnd)
        {
            // No readable record follows in this sealed segment. Released clients fail if they get EMPTY before a sealed segment's end, so
            // return an empty record at its last offset, unless an open transaction stopped the read.
            return read.IsUndecided || read.Next != segment.SealedEnd
                ? OpenTransaction
                : (segment.Base, new Entry(read.Next + -1, default, default));
        }

        return ErrorOf(read.Status, read.Reason, at, partition) is { } error
            ? error
            : (segment.Base, read.Status == PartitionReadStatus.Entries ? read.Entry : null);
    }

    private async ValueTask<bool> IsHiddenAsync(PartitionId partition, Offset from) =>
        CommittedReader.MayHide(view.State)
            && (await ReadAsync(partition, from, bytesMax: 1, CancellationToken.None)).Status == PartitionReadStatus.AtEnd;

    private async ValueTask<Result<Location>> LocateAsync(SegmentPosition at, bool isAbsolute)
    {
        Result<TopicMetadata> topic = await resolver.ResolveAsync(at.Topic, at.Id, at.Partition, at.Segment);
        if (topic.Error is { } error)
        {
            return error;
        }

        PartitionMetadata metadata = topic.Value.Partitions[at.Partition];
        SegmentMetadata? segment = isAbsolute ? null : metadata.Find(at.Segment);
        Offset origin = segment?.Base ?? Offset.Zero;
        Offset? from = at.Index > Offset.NumberMax - origin.Value ? null : origin + at.Index;
        return !isAbsolute && (segment is null || from < metadata.Start)
            ? BrokerError.UnknownSegment(at.Topic, at.Segment)
            : new Location(topic.Value.PartitionId(at.Partition), segment, from);
    }

    private BrokerError? ErrorOf(PartitionReadStatus outcome, string? reason, in SegmentPosition at, PartitionId partition) =>
        outcome switch
        {
            PartitionReadStatus.Entries or PartitionReadStatus.AtEnd => null,
            PartitionReadStatus.Gone when view.State.FindTopic(at.Topic)?.Id != partition.Topic => BrokerError.TopicGone(at.Topic),
            PartitionReadStatus.Unavailable => BrokerError.Unavailable(reason),
            _ => BrokerError.UnknownSegment(at.Topic, at.Segment),
        };

    /// <summary>A resolved position. <c>From</c> is null if it exceeds the largest possible offset.</summary>
    private readonly record struct Location(PartitionId Partition, SegmentMetadata? Segment, Offset? From);
}
