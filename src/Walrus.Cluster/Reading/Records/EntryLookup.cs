using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Looks up single committed records by offset. Caches decoded batches, so that sequential lookups decode each batch once. Thread-safe.
/// </summary>
public sealed class EntryLookup(IPartitionReader reader)
{
    /// <summary>Read size of a lookup by offset: enough for the next few entries, cheap if only one is wanted.</summary>
    public const int ReadBytes = 64 * 1024;

    private const int ClientReadAheadEntriesMax = 4_096;

    private readonly Lock _gate = new();
    private readonly List<PendingRead> _pendingReads = [];
    private readonly RecentEntries _recent = new();

    /// <summary>
    /// Returns the first record at or after <paramref name="at"/> within the segment. Pass the segment's current metadata.
    /// </summary>
    public ValueTask<EntryRead> FindAsync(PartitionId partition, SegmentMetadata segment, Offset at, CancellationToken cancellationToken)
    {
        SegmentId id = new(partition, segment.Number);
        bool isWithin = at >= segment.Base && !(at >= segment.SealedEnd);
        return isWithin && _recent.Find(id, at) is { } known
            ? new ValueTask<EntryRead>(new EntryRead(PartitionReadStatus.Entries, known))
            : ReadAsync(id, at, cancellationToken);
    }

    /// <summary>Reads a record, first waiting for a nearby in-flight read that may include it. This coalesces pipelined lookups.</summary>
    private async ValueTask<EntryRead> ReadAsync(SegmentId segment, Offset at, CancellationToken cancellationToken)
    {
        PendingRead own = new(segment, at);
        while (Join(own) is { } near)
        {
            EntryRead before = await near.End.Task.WaitAsync(cancellationToken);
            if (_recent.Find(segment, at) is { } brought)
            {
                return new EntryRead(PartitionReadStatus.Entries, brought);
            }

            if (before.Status == PartitionReadStatus.Unavailable)
            {
                return before; // Return the earlier read's failure instead of waiting for a second timeout.
            }

            if (before.Status != PartitionReadStatus.Entries)
            {
                // The earlier read reached the log end, but records may have been appended since, so read again.
                return await ReadAloneAsync(own, cancellationToken);
            }
        }

        EntryRead read = new(PartitionReadStatus.AtEnd, null);
        try
        {
            read = await ReadAloneAsync(own, cancellationToken);
            return read;
        }
        finally
        {
            lock (_gate)
            {
                _ = _pendingReads.Remove(own);
            }

            own.End.SetResult(read);
        }
    }

    /// <summary>
    /// Returns a read in progress that starts at or shortly before the offset of <paramref name="own"/> and may therefore fetch its record
    /// too. If there is none, registers <paramref name="own"/> as in progress and returns null.
    /// </summary>
    private PendingRead? Join(PendingRead own)
    {
        lock (_gate)
        {
            PendingRead? near = _pendingReads.Find(other =>
                other.Segment == own.Segment && own.At >= other.At && own.At - other.At < ClientReadAheadEntriesMax);
            if (near is null)
            {
                _pendingReads.Add(own);
            }

            return near;
        }
    }

    private async ValueTask<EntryRead> ReadAloneAsync(PendingRead own, CancellationToken cancellationToken)
    {
        PartitionRead read = await reader.ReadSegmentAsync(own.Segment, own.At, ReadBytes, cancellationToken);
        if (read.Status != PartitionReadStatus.Entries)
        {
            return new EntryRead(read.Status, null, read.Reason) { Next = read.Next, IsUndecided = read.Undecided is not null };
        }

        _recent.Keep(own.Segment, read.Entries);
        return new EntryRead(PartitionReadStatus.Entries, read.Entries[0]);
    }

    /// <summary>An in-flight read.</summary>
    private sealed record PendingRead(SegmentId Segment, Offset At)
    {
        /// <summary>Completes with the read's result. A cancelled read has the status <see cref="PartitionReadStatus.AtEnd"/>.</summary>
        public TaskCompletionSource<EntryRead> End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The result of reading one record: the record on success, or an error message if unavailable.</summary>
public readonly record struct EntryRead(PartitionReadStatus Status, Entry? Entry, string? Reason = null)
{
    /// <inheritdoc cref="PartitionRead.Next"/>
    internal Offset Next { get; init; }

    /// <summary>True if the read stopped at a record of an open transaction.</summary>
    internal bool IsUndecided { get; init; }
}
