using System.Runtime.CompilerServices;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Reads committed records by offset or timestamp. Reads never change a consumer's position.</summary>
internal sealed class FetchService(
    IClusterView view, ITopicResolver resolver, PartitionReader reader, CommittedEnds ends, MetadataLease lease, TimeProvider time)
{
    private readonly EntryLookup _entries = new(reader);

    public MetadataLease Lease => lease;

    /// <inheritdoc cref="ITopicResolver.HasInjectedErrors"/>
    public bool HasInjectedErrors => resolver.HasInjectedErrors;

    /// <summary>Returns the next error that a test has injected for fetches of this topic.</summary>
    public BrokerError? TakeInjectedError(TopicMetadata topic) => HasInjectedErrors ? resolver.TryResolve(topic.Name)?.Error : null;

    /// <inheritdoc cref="IPartitionReader.Watch"/>
    public PartitionWatch Watch() => reader.Watch();

    /// <summary>The partition's offsets as confirmed by its leader. Null when no leader can confirm them.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<ConfirmedPartition?> ConfirmAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        if ((view.State.FindPartition(partition) is { } before && view.IsCutOffFrom(before))
            || await ends.FindEndsAsync(partition, cancellationToken) is not var (segment, committed, logEnd)
            || view.State.FindPartition(partition) is not { Last: var last } chain)
        {
            return null;
        }

        // The confirmed segment may have been sealed since.
        ConfirmedPartition confirmed = segment == last.Number
            ? new ConfirmedPartition(chain, Offset.Max(committed, last.Base), Offset.Max(logEnd, last.Base))
            : new ConfirmedPartition(chain, last.Base, last.Base);

        // No later Fetch on this node may report a lower high watermark.
        reader.Watermarks.ApplyMetadata();
        reader.Watermarks.Advance(new SegmentId(partition, last.Number), confirmed.HighWatermark);
        return confirmed;
    }

    public ValueTask<Offset?> FindEndAsync(PartitionId partition, CancellationToken cancellationToken) =>
        ends.FindAsync(partition, cancellationToken);

    public ValueTask<TimeSearch> FindTimeAsync(PartitionId partition, EntryTimestamp timestamp, CancellationToken cancellationToken) =>
        reader.FindTimeAsync(partition, timestamp, cancellationToken);

    /// <summary>Long polling: returns when the partition has a record at <paramref name="from"/>, on timeout or on cancellation.</summary>
    public async ValueTask WaitAsync(PartitionId partition, Offset from, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using PartitionWatch watch = Watch();
        watch.Add(partition);
        long began = time.GetTimestamp();
        for (TimeSpan left = timeout; left > TimeSpan.Zero; left = timeout - time.GetElapsedTime(began))
        {
            _ = watch.TakeChanged();
            if (watch.Find(partition) is not { } tail || tail.HighWatermark > from || cancellationToken.IsCancellationRequested)
            {
                return;
            }

            await watch.WaitAsync(left, cancellationToken);
        }
    }

    public ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        reader.ReadAsync(partition, from, bytesMax, cancellationToken);

    public ValueTask<PartitionRead> ReadBatchesAsync(
        PartitionId partition, Offset from, int bytesMax, bool areStored, CancellationToken cancellationToken) =>
        reader.ReadBatchesAsync(partition, from, bytesMax, areStored, cancellationToken);

    /// <summary>
    /// Reads batches from one segment; segment 0 means that the index is a partition offset. <c>Read</c> is null at the end.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Result<(Offset Base, PartitionRead? Read)>> ReadBatchesAsync(SegmentPosition at, int bytesMax)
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

        PartitionRead read = segment is null
            ? await reader.ReadBatchesAsync(partition, from, bytesMax, areStored: false, CancellationToken.None)
            : await reader.ReadSegmentBatchesAsync(new SegmentId(partition, at.Segment), from, bytesMax, CancellationToken.None);
        return ErrorOf(read.Fate, read.Reason, at, partition) is { } error
            ? error
            : (segment?.Base ?? Offset.Zero, read.Fate == PartitionReadStatus.Entries ? read : default(PartitionRead?));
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

        if (!await reader.MayServeAsync(partition.Topic))
        {
            return BrokerError.Unavailable(PartitionReader.StaleMetadata); // The cache below would bypass the reader's check.
        }

        EntryRead read = await _entries.FindAsync(partition, segment, from, CancellationToken.None);
        return ErrorOf(read.Fate, read.Reason, at, partition) is { } error
            ? error
            : (segment.Base, read.Fate == PartitionReadStatus.Entries ? read.Entry : null);
    }

    private async ValueTask<Result<Location>> LocateAsync(SegmentPosition at, bool isAbsolute)
    {
        Result<TopicMetadata> topic = await resolver.ResolveAsync(at.Topic, at.Id, at.Partition, at.Segment);
        if (topic.Error is { } error)
        {
            return error;
        }

        PartitionMetadata chain = topic.Value.Partitions[at.Partition];
        SegmentMetadata? segment = isAbsolute ? null : chain.Find(at.Segment);
        Offset origin = segment?.Base ?? Offset.Zero;
        Offset? from = at.Index > Limits.MetadataNumberMax - origin.Value ? null : origin + at.Index;
        return !isAbsolute && (segment is null || from < chain.Start)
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
