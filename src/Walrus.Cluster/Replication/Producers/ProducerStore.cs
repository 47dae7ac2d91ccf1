using System.Collections.Concurrent;
using System.Globalization;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// Persists each partition's latest producer snapshot, taken at a segment's base offset. A partition's snapshots are appended to an
/// internal topic of the local storage engine, and the last complete one is used (docs/internals/formats/producers.md). Thread-safe.
/// </summary>
internal sealed class ProducerStore(LogEngine engine, TimeProvider time)
{
    private const string Prefix = "__prod.";
    private readonly ConcurrentDictionary<PartitionId, StoredSnapshot> _snapshots = new();
    private readonly AsyncFifoLock[] _turns = [.. Enumerable.Range(0, 4096).Select(_ => new AsyncFifoLock())];

    /// <summary>Loads all snapshots. A corrupt or undecodable snapshot counts as missing, and recovery then queries peers.</summary>
    public void Load()
    {
        foreach (Topic topic in engine.EnumerateTopics().OrderBy(topic => topic.Name.Value, StringComparer.Ordinal))
        {
            if (TryParse(topic.Name, out PartitionId partition) && topic.Partitions[0] is { } log && Read(log) is { } stored)
            {
                _snapshots[partition] = stored;
            }
        }
    }

    /// <summary>
    /// Returns the segment at whose start the partition's latest producer state snapshot was taken, or null if no snapshot is stored.
    /// </summary>
    public SegmentNumber? FindSegment(PartitionId partition) =>
        _snapshots.TryGetValue(partition, out StoredSnapshot stored) ? stored.Segment : null;

    /// <summary>Returns the latest snapshot, or null.</summary>
    public (SegmentNumber Segment, ProducerTable Table)? Find(PartitionId partition) =>
        _snapshots.TryGetValue(partition, out StoredSnapshot stored) && ProducerTableCodec.Decode(stored.State.Span, stored.At) is { } table
            ? (stored.Segment, table)
            : null;

    /// <summary>
    /// Stores and flushes a snapshot, regardless of the fsync policy. Returns false if a later segment's snapshot exists.
    /// </summary>
    /// <exception cref="StorageException">The write has an unknown outcome.</exception>
    public Task<bool> KeepAsync(
        PartitionId partition, SegmentNumber segment, ReadOnlyMemory<byte> state, CancellationToken cancellationToken) =>
        TurnOf(partition).RunAsync(async () =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_snapshots.TryGetValue(partition, out StoredSnapshot before) && before.Segment.Value > segment.Value)
            {
                return false;
            }

            Topic topic = await engine.CreateTopicAsync(NameOf(partition), cancellationToken: CancellationToken.None);
            PartitionLog log = topic.Partitions[0];
            log.UsesDiskReserve = true; // Retention and tiering cannot free the previous segment until this snapshot is stored.
            Offset? first = null;
            foreach (byte[] piece in ProducerSnapshotChunks.Cut(
                segment, state, Math.Min(ProducerSnapshotChunks.PieceBytes, engine.BatchBytesMax / 2)))
            {
                AppendResult appended = await log.AppendAsync(piece, CancellationToken.None);
                first ??= appended.First;
            }

            if (log.DurableEnd < log.End)
            {
                await engine.FlushAsync(CancellationToken.None);
            }

            if (first!.Value > log.Start)
            {
                _ = await log.TrimAsync(first.Value, CancellationToken.None);
            }

            _snapshots[partition] = new StoredSnapshot(segment, state, ProducerClock.ElapsedOf(time));
            return true;
        });

    /// <summary>Deletes the snapshots of deleted topics.</summary>
    public async Task DeleteAsync(Func<TopicId, bool> isGone, CancellationToken cancellationToken)
    {
        foreach (PartitionId partition in _snapshots.Keys.Where(partition => isGone(partition.Topic)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            _ = await TurnOf(partition).RunAsync(async () =>
                _snapshots.TryRemove(partition, out _) && await engine.DeleteTopicAsync(NameOf(partition), CancellationToken.None));
        }
    }

    private AsyncFifoLock TurnOf(PartitionId partition) => _turns[(uint)partition.GetHashCode() % _turns.Length];

    private static TopicName NameOf(PartitionId partition) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{Prefix}{partition.Topic}.{partition.Number}"));

    private static bool TryParse(TopicName name, out PartitionId partition)
    {
        partition = default;
        if (!name.Value.StartsWith(Prefix, StringComparison.Ordinal)
            || name.Value[Prefix.Length..].Split('.') is not [var first, var second]
            || !long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long topic)
            || !int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            || topic is <= 0 or > Offset.NumberMax || number >= PartitionNumber.PartitionsMax)
        {
            return false;
        }

        partition = new PartitionId(new TopicId(topic), new PartitionNumber(number));
        return true;
    }

    private StoredSnapshot? Read(PartitionLog log)
    {
        ProducerSnapshotChunks pieces = new();
        try
        {
            for (Offset at = log.Start; at < log.End; at += 1)
            {
                pieces.Add(log.ReadEntry(at, Visibility.Written) is { } entry ? entry.Value.Span : default);
            }
        }
        catch (StoreCorruptException)
        {
            return null;
        }

        TimeSpan now = ProducerClock.ElapsedOf(time);
        return pieces.Last is var (segment, state) && ProducerTableCodec.Decode(state, now) is not null
            ? new StoredSnapshot(segment, state, now)
            : null;
    }

    /// <summary>An encoded producer snapshot, and the monotonic time at which it was stored or loaded.</summary>
    private readonly record struct StoredSnapshot(SegmentNumber Segment, ReadOnlyMemory<byte> State, TimeSpan At);
}
