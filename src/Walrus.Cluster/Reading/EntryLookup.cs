using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Finds single committed entries by their place. Reading one takes its whole batch apart, so what came with it is kept for lookups of the next ones: a batch
/// that is read entry by entry is taken apart once, not once for each. Thread-safe.
/// </summary>
public sealed class EntryLookup(IPartitionReader reader)
{
    private readonly Lock _gate = new();
    private readonly List<Coming> _coming = [];
    private readonly RecentEntries _recent = new();

    /// <summary>
    /// The entry at <paramref name="at"/> of <paramref name="segment"/>, or the next one if that offset has none. The segment is as the metadata has it now;
    /// never one beyond its sealed end.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<EntryRead> FindAsync(PartitionId partition, SegmentMetadata segment, Offset at, CancellationToken cancellationToken)
    {
        SegmentId id = new(partition, segment.Number);
        bool isWithin = at >= segment.Base && !(at >= segment.SealedEnd);
        return isWithin && _recent.Find(id, at) is { } known
            ? new ValueTask<EntryRead>(new EntryRead(ReadFate.Entries, known))
            : ReadAsync(id, at, cancellationToken);
    }

    /// <summary>Waits for a read that is under way just before this place, as it may bring this entry too; pipelined lookups arrive many at a time.</summary>
    private async ValueTask<EntryRead> ReadAsync(SegmentId segment, Offset at, CancellationToken cancellationToken)
    {
        Coming own = new(segment, at);
        while (Join(own) is { } near)
        {
            EntryRead before = await near.End.Task.WaitAsync(cancellationToken);
            if (_recent.Find(segment, at) is { } brought)
            {
                return new EntryRead(ReadFate.Entries, brought);
            }

            if (before.Fate == ReadFate.Unavailable)
            {
                return before; // It has waited long enough for both.
            }

            if (before.Fate != ReadFate.Entries)
            {
                // It met the end. That was true when it began, and may not be any more.
                return await ReadAloneAsync(own, cancellationToken);
            }
        }

        EntryRead read = new(ReadFate.AtEnd, null);
        try
        {
            read = await ReadAloneAsync(own, cancellationToken);
            return read;
        }
        finally
        {
            lock (_gate)
            {
                _ = _coming.Remove(own);
            }

            own.End.SetResult(read);
        }
    }

    /// <summary>The read to wait for; when there is none, <paramref name="own"/> is one that others wait for.</summary>
    private Coming? Join(Coming own)
    {
        lock (_gate)
        {
            Coming? near = _coming.Find(other => other.Segment == own.Segment && own.At >= other.At && own.At - other.At < Limits.ClientReadAheadEntriesMax);
            if (near is null)
            {
                _coming.Add(own);
            }

            return near;
        }
    }

    private async ValueTask<EntryRead> ReadAloneAsync(Coming own, CancellationToken cancellationToken)
    {
        PartitionRead read = await reader.ReadSegmentAsync(own.Segment, own.At, Limits.EntryLookupReadBytes, cancellationToken);
        if (read.Fate != ReadFate.Entries)
        {
            return new EntryRead(read.Fate, null, read.Reason);
        }

        _recent.Keep(own.Segment, read.Entries);
        return new EntryRead(ReadFate.Entries, read.Entries[0]);
    }

    /// <summary>A read that is under way.</summary>
    private sealed record Coming(SegmentId Segment, Offset At)
    {
        /// <summary>How it ended; for one that was cancelled, as if it had met the end.</summary>
        public TaskCompletionSource<EntryRead> End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The end of a read of one entry.</summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Entry">The entry; null unless the fate is <see cref="ReadFate.Entries"/>.</param>
/// <param name="Reason">Why it is unavailable, for people.</param>
public readonly record struct EntryRead(ReadFate Fate, Entry? Entry, string? Reason = null);
