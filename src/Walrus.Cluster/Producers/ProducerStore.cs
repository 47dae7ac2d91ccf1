using System.Collections.Concurrent;
using System.Globalization;
using Walrus.Storage;

namespace Walrus.Cluster.Producers;

/// <summary>
/// What this node keeps of the producers of partitions, durably: for each the newest state that it was told, as of the base of a segment. One topic of the
/// engine for each such partition, whose last whole state counts (docs/formats/producers.md). Thread-safe.
/// </summary>
internal sealed class ProducerStore(LogEngine engine, TimeProvider time)
{
    private const string Prefix = "__prod.";
    private readonly ConcurrentDictionary<PartitionId, Kept> _kept = new();
    private readonly AsyncTurn[] _turns = [.. Enumerable.Range(0, 64).Select(_ => new AsyncTurn())];

    /// <summary>Finds what is there. What cannot be read counts as not there: then others are asked.</summary>
    /// <exception cref="StorageException">The store cannot be read.</exception>
    public void Load()
    {
        foreach (Topic topic in engine.EnumerateTopics())
        {
            if (TryParse(topic.Name, out PartitionId partition) && topic.Partitions[0] is { } log && Read(log) is { } kept)
            {
                _kept[partition] = kept;
            }
        }
    }

    /// <summary>The segment at whose base the newest state was so; null when there is none.</summary>
    public SegmentNumber? FindSegment(PartitionId partition) => _kept.TryGetValue(partition, out Kept kept) ? kept.Segment : null;

    /// <summary>The newest state; null when there is none.</summary>
    public (SegmentNumber Segment, ProducerTable Table)? Find(PartitionId partition) =>
        _kept.TryGetValue(partition, out Kept kept) && ProducerTableCodec.Decode(kept.State.Span, kept.At) is { } table ? (kept.Segment, table) : null;

    /// <summary>
    /// Keeps the state as of the base of <paramref name="segment"/>; durable before it completes, whatever the schedule. False when that of a later segment is
    /// kept.
    /// </summary>
    /// <exception cref="StorageException">It is not known whether it is kept.</exception>
    public Task<bool> KeepAsync(PartitionId partition, SegmentNumber segment, ReadOnlyMemory<byte> state, CancellationToken cancellationToken) => TurnOf(partition).RunAsync(async () =>
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_kept.TryGetValue(partition, out Kept before) && before.Segment.Value > segment.Value)
        {
            return false;
        }

        Topic topic = await engine.CreateTopicAsync(NameOf(partition), cancellationToken: CancellationToken.None);
        PartitionLog log = topic.Partitions[0];
        Offset? first = null;
        foreach (byte[] piece in StatePieces.Cut(segment, state, Math.Min(Limits.ProducerPieceBytes, engine.BatchBytesMax / 2)))
        {
            AppendResult appended = await log.AppendAsync(piece, CancellationToken.None);
            first ??= appended.First;
        }

        await engine.FlushAsync(CancellationToken.None);
        _ = await log.TrimAsync(first!.Value, CancellationToken.None);
        _kept[partition] = new Kept(segment, state, ProducerClock.ElapsedOf(time));
        return true;
    });

    /// <summary>Deletes what belongs to topics that are gone.</summary>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public async Task DeleteAsync(Func<TopicId, bool> isGone, CancellationToken cancellationToken)
    {
        foreach (PartitionId partition in _kept.Keys.Where(partition => isGone(partition.Topic)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            _ = await TurnOf(partition).RunAsync(async () => _kept.TryRemove(partition, out _) && await engine.DeleteTopicAsync(NameOf(partition), CancellationToken.None));
        }
    }

    private AsyncTurn TurnOf(PartitionId partition) => _turns[(uint)partition.GetHashCode() % _turns.Length];

    private static TopicName NameOf(PartitionId partition) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{Prefix}{partition.Topic}.{partition.Number}"));

    private static bool TryParse(TopicName name, out PartitionId partition)
    {
        partition = default;
        if (!name.Value.StartsWith(Prefix, StringComparison.Ordinal)
            || name.Value[Prefix.Length..].Split('.') is not [var first, var second]
            || !long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long topic)
            || !int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            || topic is <= 0 or > Limits.MetadataNumberMax || number >= Limits.TopicPartitionsMax)
        {
            return false;
        }

        partition = new PartitionId(new TopicId(topic), new PartitionNumber(number));
        return true;
    }

    private Kept? Read(PartitionLog log)
    {
        StatePieces pieces = new();
        for (Offset at = log.Start; at < log.End; at += 1)
        {
            pieces.Add(log.ReadEntry(at, Visibility.Written) is { } entry ? entry.Value.Span : default);
        }

        TimeSpan now = ProducerClock.ElapsedOf(time);
        return pieces.Last is var (segment, state) && ProducerTableCodec.Decode(state, now) is not null ? new Kept(segment, state, now) : null;
    }

    /// <summary>What is kept of a partition.</summary>
    /// <param name="Segment">At whose base it was so.</param>
    /// <param name="State">The table's bytes.</param>
    /// <param name="At">When it was kept, or read after a restart.</param>
    private readonly record struct Kept(SegmentNumber Segment, ReadOnlyMemory<byte> State, TimeSpan At);
}
