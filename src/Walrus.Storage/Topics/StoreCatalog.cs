using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Storage.Format;
using Walrus.Storage.Topics.Times;
using Walrus.Storage.Topics.Values;

namespace Walrus.Storage.Topics;

/// <summary>
/// All that a store knows besides its entries: topics, partitions, cursors, segments, packs, values, and the next ids. This is what a checkpoint
/// holds. Changed under the committer's role; read by any thread.
/// </summary>
/// <param name="journalFileBytes">Bytes of each new journal file.</param>
/// <param name="reserveBytes">What each keeps for records that make room (<see cref="Journal.JournalWriter.ReserveBytes"/>).</param>
internal sealed class StoreCatalog(long journalFileBytes, int reserveBytes = 0)
{
    private readonly ConcurrentDictionary<TopicName, Topic> _topics = new();
    private readonly ConcurrentDictionary<PartitionId, PartitionLog> _partitions = new();
    private readonly long _checkpointBytesMax = Math.Min(journalFileBytes / Limits.CheckpointShareOfFile, BytesWithPacksMax(journalFileBytes, reserveBytes));

    // More than the share above, so that topics and cursors can not take the last room from packs.
    private readonly long _checkpointBytesWithPacksMax = BytesWithPacksMax(journalFileBytes, reserveBytes);
    private long _checkpointBytes;
    private volatile ImmutableList<PackPublishedBody> _packs = [];
    private ulong _nextPack = 1;

    /// <summary>The clock by which entries age; null when ages are not needed.</summary>
    public StoreClock? Clock { get; init; }

    /// <summary>The durable values.</summary>
    public StoredValues Values { get; } = new();

    /// <summary>The id that the next partition gets.</summary>
    public PartitionId NextPartition { get; private set; } = new(1);

    /// <summary>All topics, in no order, and no snapshot.</summary>
    public IEnumerable<Topic> Unordered => _topics.Select(pair => pair.Value);

    /// <summary>All topics, ordered by name.</summary>
    public IReadOnlyList<Topic> Topics => [.. _topics.Values.OrderBy(topic => topic.Name.Value, StringComparer.Ordinal)];

    public int TopicCount => _topics.Count;

    public int PackCount => _packs.Count;

    public Topic? Find(TopicName name) => _topics.GetValueOrDefault(name);

    /// <summary>Takes the ids of a new topic's partitions.</summary>
    public void TakePartitions(int count) => NextPartition = new PartitionId(NextPartition.Value + (uint)count);

    /// <summary>Takes the id of a new pack. Thread-safe.</summary>
    public PackId TakePack() => new(Interlocked.Increment(ref _nextPack) - 1);

    /// <summary>Sets the counters that recovery found.</summary>
    public void RestoreCounters(PartitionId nextPartition, PackId nextPack)
    {
        NextPartition = nextPartition;
        _nextPack = nextPack.Value;
    }

    /// <summary>All partitions, those of deleted topics included until their deletion is durable.</summary>
    public IEnumerable<PartitionLog> Partitions => _partitions.Values;

    /// <summary>The partition, or null when its topic's deletion is durable: only then may its disk space be freed.</summary>
    public PartitionLog? FindPartition(PartitionId id) => _partitions.GetValueOrDefault(id);

    public void Add(Topic topic)
    {
        foreach (PartitionLog log in topic.Partitions)
        {
            _partitions[log.Id] = log;
        }

        _topics[topic.Name] = topic;
    }

    /// <summary>The topic's deletion stands in the journal: its name is free. <see cref="Forget"/> follows. Under the committer's role.</summary>
    public void Remove(Topic topic) => _ = _topics.TryRemove(new KeyValuePair<TopicName, Topic>(topic.Name, topic));

    /// <summary>The topic's deletion is durable, and nothing reads its partitions any more.</summary>
    public void Forget(Topic topic)
    {
        foreach (PartitionLog log in topic.Partitions)
        {
            _ = _partitions.TryRemove(log.Id, out _);
        }
    }

    /// <summary>Packs gave way to another one, or to none.</summary>
    public void Replace(in PacksReplacedBody replaced)
    {
        IReadOnlyList<PackId> gone = replaced.Replaced;
        ImmutableList<PackPublishedBody> left = _packs.RemoveAll(pack => gone.Contains(pack.Pack));
        _packs = replaced.By is { } by ? left.Add(by) : left;
    }

    public void Add(in PackPublishedBody pack) => _packs = _packs.Add(pack);

    /// <summary>
    /// Reserves bytes in the checkpoint; false when it would outgrow its share of a journal file. What is essential may take some of the room that is kept for
    /// packs.
    /// </summary>
    public bool TryTakeCheckpointRoom(int bytes, bool isEssential = false)
    {
        if (Interlocked.Add(ref _checkpointBytes, bytes) <= (isEssential ? (_checkpointBytesMax + _checkpointBytesWithPacksMax) / 2 : _checkpointBytesMax))
        {
            return true;
        }

        _ = Interlocked.Add(ref _checkpointBytes, -bytes);
        return false;
    }

    /// <summary>Reserves the bytes of one more pack.</summary>
    /// <exception cref="CheckpointTooLargeException">There are as many as the checkpoint can name.</exception>
    public void TakePackRoom()
    {
        long bytes = Interlocked.Add(ref _checkpointBytes, CheckpointSize.OfPack);
        if (bytes > _checkpointBytesWithPacksMax)
        {
            ReturnCheckpointRoom(CheckpointSize.OfPack);
            throw new CheckpointTooLargeException(bytes, _checkpointBytesWithPacksMax);
        }
    }

    /// <summary>Gives back what <see cref="TryTakeCheckpointRoom"/> or <see cref="TakePackRoom"/> took for something that did not come to be.</summary>
    public void ReturnCheckpointRoom(int bytes) => Interlocked.Add(ref _checkpointBytes, -bytes);

    /// <summary>Counts what a recovered store has already; <see cref="CheckCheckpointRoom"/> follows.</summary>
    public void TakeCheckpointRoom(int bytes) => Interlocked.Add(ref _checkpointBytes, bytes);

    /// <summary>Nothing while the checkpoint fits into a journal file.</summary>
    /// <exception cref="CheckpointTooLargeException">It does not.</exception>
    public void CheckCheckpointRoom()
    {
        long bytes = Interlocked.Read(ref _checkpointBytes);
        if (bytes > _checkpointBytesWithPacksMax)
        {
            throw new CheckpointTooLargeException(bytes, _checkpointBytesWithPacksMax);
        }
    }

    /// <summary>Everything, as a checkpoint writes it. Under the committer's role.</summary>
    public IEnumerable<CheckpointItem> Checkpoint()
    {
        int spansMax = SpansMax();
        IEnumerable<CheckpointTopic> topics = _topics.Values.Select(
            topic => new CheckpointTopic(topic.Name, topic.Retention, [.. topic.Partitions.Select(log => OfPartition(log, spansMax))]));
        return new Checkpoint(NextPartition, new PackId(Volatile.Read(ref _nextPack)), Values.All, _packs, topics) { Clock = Clock?.Instant }.Items();
    }

    /// <summary>
    /// What is left of a file beside its header, the largest record (half of it) and the reserve for publications. The options are held to an eighth for that;
    /// it takes more where a ring that has grown beyond its bound was opened with much smaller files.
    /// </summary>
    private static long BytesWithPacksMax(long fileBytes, int reserveBytes) =>
        Math.Max(0, (fileBytes / 2) - Math.Max(fileBytes / 8, reserveBytes) - JournalFileHeader.Bytes - TimeMarks.RecordBytes);

    /// <summary>
    /// How many times there is room for of each partition: what else a checkpoint holds goes first. With none, entries are as old as they say themselves when
    /// the store is opened again.
    /// </summary>
    private int SpansMax()
    {
        long room = Math.Min(journalFileBytes / Limits.StoredTimesShareOfFile, _checkpointBytesWithPacksMax - Interlocked.Read(ref _checkpointBytes));
        return (int)Math.Max(0, room / CheckpointItem.Stored.TotalBytes / Math.Max(1, _partitions.Count));
    }

    private static CheckpointPartition OfPartition(PartitionLog log, int spansMax)
    {
        IReadOnlyList<SegmentSpan> segments = log.Segments;
        Offset start = log.Index.RecordedStart;
        Offset end = log.Index.Next;
        return new CheckpointPartition(log.Id, new OffsetRange(start, end))
        {
            FirstSegment = segments[0].Number,
            FirstBase = segments[0].Base,
            SealedEnds = segments.Take(segments.Count - 1).Select(segment => segment.SealedEnd!.Value),
            Cursors = log.Cursors.Select(cursor => new CursorMovedBody(cursor.Name, Offset.Max(cursor.Recorded, start))),
            Times = spansMax == 0 || start == end ? [] : log.Index.Times.Within(spansMax).Spans.TakeWhile(span => span.From < end),
        };
    }
}
