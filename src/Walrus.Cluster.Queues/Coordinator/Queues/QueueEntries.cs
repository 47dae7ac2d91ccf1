using System.Diagnostics.CodeAnalysis;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>The result of looking up one record.</summary>
internal readonly record struct FoundEntry(PartitionReadStatus Status, Entry? Entry, Offset Start, string? Reason)
{
    /// <inheritdoc cref="PartitionRead.Next"/>
    public Offset Next { get; init; }
}

/// <summary>
/// A group's read cache. Keeps the result of one read per partition until its last record has been looked up. Record values stay in pooled
/// buffers, which callers retain through <see cref="ValueHolds"/>. Not thread-safe.
/// </summary>
internal sealed class QueueEntries(CursorCoordinator owner, QueueKey key, int readBytes = QueueRpcRequest.GroupAnswerBytes)
{
    private const int EntryBytes = 96; // Estimated heap overhead per record.

    private readonly Dictionary<PartitionNumber, CachedRead> _read = [];
    private readonly TopicReads _reads = new(owner, key.Topic, key.Name);

    /// <summary>
    /// Returns the record at <paramref name="at"/>, reading if necessary, and retains its buffer in <paramref name="holds"/>.
    /// </summary>
    public async ValueTask<FoundEntry> FindAsync(
        PartitionNumber partition, Offset at, ValueHolds holds, CancellationToken cancellationToken)
    {
        if (TryTake(partition, at, holds, out Entry? known))
        {
            return new FoundEntry(PartitionReadStatus.Entries, known, default, null);
        }

        PartitionRead read = await _reads.ReadAsync(partition, at, readBytes, cancellationToken);

        // Drop the previously cached read, even if the new read is empty. Its remaining records are all acknowledged or in flight, so the
        // lookup of its last record, which normally evicts it, will never happen.
        Forget(partition);
        if (read.Status != PartitionReadStatus.Entries)
        {
            bool isTruncated =
                owner.Context.View.State.FindPartition(new PartitionId(key.Topic, partition))?.FindTruncation(read.Next, read.Newest)
                    is not null;
            return new FoundEntry(read.Status, null, read.Start, read.Reason) { Next = isTruncated ? at : read.Next };
        }

        if (!read.IsInOrderFrom(at))
        {
            read.Buffer?.Release();
            return new FoundEntry(
                PartitionReadStatus.Unavailable,
                null,
                read.Start,
                $"a read of partition {partition} at offset {at} returned entries with unexpected offsets");
        }

        if (read.Entries.Count > 0)
        {
            _read[partition] = new CachedRead(at, read.Entries[^1].Offset, read);
            owner.ReadAhead.Add(Size(read));
        }

        return TryTake(partition, at, holds, out Entry? entry)
            ? new FoundEntry(PartitionReadStatus.Entries, entry, read.Start, null)
            : new FoundEntry(
                PartitionReadStatus.Unavailable,
                null,
                read.Start,
                $"a read of partition {partition} at offset {at} returned no usable entry");
    }

    /// <summary>
    /// Returns the first cached record at or after <paramref name="at"/>, and retains its buffer in <paramref name="holds"/>.
    /// </summary>
    public bool TryTake(PartitionNumber partition, Offset at, ValueHolds holds, [NotNullWhen(true)] out Entry? entry)
    {
        entry = null;
        if (!_read.TryGetValue(partition, out CachedRead? kept) || at < kept.From || at > kept.Last)
        {
            return false;
        }

        Entry found = kept.Read.Entries[EntryOrder.Find(kept.Read.Entries, at)];
        PartitionMetadata? metadata = owner.Context.View.State.FindPartition(new PartitionId(key.Topic, partition));
        if (found.Offset < metadata?.Start || metadata?.FindTruncation(found.Offset.Next, kept.Read.Newest) is not null)
        {
            Forget(partition); // The record was deleted or truncated after it was cached.
            return false;
        }

        entry = found;
        holds.Add(kept.Read.Buffer);
        if (found.Offset == kept.Last)
        {
            Forget(partition);
        }

        return true;
    }

    /// <summary>Starts the read that follows the cached one, if that one is large enough to indicate a backlog.</summary>
    public void Prefetch(PartitionNumber partition)
    {
        if (_read.TryGetValue(partition, out CachedRead? kept)
            && kept.Read.Entries.Sum(static entry => (long)EntryBytes + entry.Value.Length) >= QueueRpcRequest.GroupAnswerBytes / 2)
        {
            _reads.Prefetcher.Start(partition, kept.Last.Next);
        }
    }

    /// <inheritdoc cref="TopicReads.ProbeAsync"/>
    public ValueTask<PartitionRead> LookAsync(PartitionNumber partition, Offset at, CancellationToken cancellationToken) =>
        _reads.ProbeAsync(partition, at, cancellationToken);

    public void Clear()
    {
        foreach (PartitionNumber partition in _read.Keys.ToArray())
        {
            Forget(partition);
        }

        _reads.Clear();
    }

    /// <summary>Estimates a read's memory usage.</summary>
    private static long Size(in PartitionRead read) =>
        (read.Entries.Count * EntryBytes) + (read.Buffer?.Bytes ?? read.Entries.Sum(entry => (long)entry.Value.Length));

    public void Forget(PartitionNumber partition)
    {
        if (_read.Remove(partition, out CachedRead? kept))
        {
            owner.ReadAhead.Add(-Size(kept.Read));
            kept.Read.Buffer?.Release();
        }
    }

    private sealed record CachedRead(Offset From, Offset Last, PartitionRead Read);
}
