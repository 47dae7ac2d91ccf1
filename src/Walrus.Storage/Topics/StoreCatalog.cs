using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Storage.Format;
using Walrus.Storage.Topics.Times;
using Walrus.Storage.Topics.Values;

namespace Walrus.Storage.Topics;

/// <summary>
/// The store's in-memory metadata: topics, partitions, cursors, segments, packs, values and id counters. Also limits the checkpoint size.
/// Updates require the journal write lock. Reads are thread-safe.
/// </summary>
internal sealed class StoreCatalog(long journalFileBytes, int reserveBytes = 0)
{
    /// <summary>Maximum fraction (1/n) of a journal file for the snapshot of store metadata at its start.</summary>
    public const int CheckpointShareOfFile = 4;

    /// <summary>
    /// Maximum fraction (1/n) of a journal file that the append times of offset ranges, which time-based retention needs, may take in the
    /// metadata checkpoint at the start of the file. One range for each partition may exceed it.
    /// </summary>
    private const int StoredTimesShareOfFile = 64;

    private readonly ConcurrentDictionary<TopicName, Topic> _topics = new();
    private readonly ConcurrentDictionary<PartitionId, PartitionLog> _partitions = new();
    private readonly long _checkpointBytesMax =
        Math.Min(journalFileBytes / CheckpointShareOfFile, BytesWithPacksMax(journalFileBytes, reserveBytes));

    // Data files (packs) count against this higher checkpoint size limit, so that topics and cursors cannot use up the space needed to list
    // those files.
    private readonly long _checkpointBytesWithPacksMax = BytesWithPacksMax(journalFileBytes, reserveBytes);
    private long _checkpointBytes;
    private volatile ImmutableList<PackPublishedBody> _packs = [];
    private ulong _nextPack = 1;

    /// <summary>The clock for time-based retention. Each metadata checkpoint stores its reading, unless this is null.</summary>
    public StoreClock? Clock { get; init; }

    public StoredValues Values { get; } = new();

    /// <summary>The id that the next partition gets.</summary>
    public PartitionId NextPartition { get; private set; } = new(1);

    /// <summary>A live, unordered view of all topics.</summary>
    public IEnumerable<Topic> Unordered => _topics.Select(pair => pair.Value);

    /// <summary>All topics, ordered by name.</summary>
    public IReadOnlyList<Topic> Topics => [.. _topics.Values.OrderBy(topic => topic.Name.Value, StringComparer.Ordinal)];

    public int TopicCount => _topics.Count;

    public int PackCount => _packs.Count;

    public Topic? Find(TopicName name) => _topics.GetValueOrDefault(name);

    /// <summary>Allocates partition ids for a new topic.</summary>
    public void TakePartitions(int count) => NextPartition = new PartitionId(NextPartition.Value + (uint)count);

    /// <summary>Allocates the ID for a new pack (an immutable data file). Thread-safe.</summary>
    public PackId TakePack() => new(Interlocked.Increment(ref _nextPack) - 1);

    /// <summary>Sets the next partition ID and the next data file ID to the values that recovery found.</summary>
    public void RestoreCounters(PartitionId nextPartition, PackId nextPack)
    {
        NextPartition = nextPartition;
        _nextPack = nextPack.Value;
    }

    /// <summary>All partitions. Includes those of a deleted topic until the deletion is durable.</summary>
    public IEnumerable<PartitionLog> Partitions => _partitions.Values;

    /// <summary>
    /// Returns the partition, or null if it does not exist. A deleted topic's partitions are found until the deletion is durable, because
    /// their disk space must not be freed earlier.
    /// </summary>
    public PartitionLog? FindPartition(PartitionId id) => _partitions.GetValueOrDefault(id);

    public void Add(Topic topic)
    {
        foreach (PartitionLog log in topic.Partitions)
        {
            _partitions[log.Id] = log;
        }

        _topics[topic.Name] = topic;
    }

    /// <summary>Frees a topic's name once its delete record is written. Call <see cref="Forget"/> after the flush.</summary>
    public void Remove(Topic topic) => _ = _topics.TryRemove(new KeyValuePair<TopicName, Topic>(topic.Name, topic));

    /// <summary>Removes a topic's partitions once its deletion is durable.</summary>
    public void Forget(Topic topic)
    {
        foreach (PartitionLog log in topic.Partitions)
        {
            _ = _partitions.TryRemove(log.Id, out _);
        }
    }

    /// <summary>
    /// Updates the list of packs (immutable data files) after a merge or deletion: removes the old files and adds the merged one, if any.
    /// </summary>
    public void Replace(in PacksReplacedBody replaced)
    {
        IReadOnlyList<PackId> gone = replaced.Replaced;
        ImmutableList<PackPublishedBody> left = _packs.RemoveAll(pack => gone.Contains(pack.Pack));
        _packs = replaced.By is { } by ? left.Add(by) : left;
    }

    public void Add(in PackPublishedBody pack) => _packs = _packs.Add(pack);

    /// <summary>
    /// Counts a new item against the size limit of the metadata checkpoint at the start of each journal file, or returns false at the
    /// limit. <paramref name="isEssential"/> raises the limit by half of the space set aside for listing data files.
    /// </summary>
    public bool TryReserveCheckpointSpace(int bytes, bool isEssential = false)
    {
        if (Interlocked.Add(ref _checkpointBytes, bytes)
            <= (isEssential ? (_checkpointBytesMax + _checkpointBytesWithPacksMax) / 2 : _checkpointBytesMax))
        {
            return true;
        }

        _ = Interlocked.Add(ref _checkpointBytes, -bytes);
        return false;
    }

    /// <summary>
    /// Counts one more data file against the size limit of the metadata checkpoint at the start of each journal file. Throws
    /// <see cref="CheckpointTooLargeException"/> at the limit.
    /// </summary>
    public void ReservePackSpace()
    {
        long bytes = Interlocked.Add(ref _checkpointBytes, CheckpointSize.OfPack);
        if (bytes > _checkpointBytesWithPacksMax)
        {
            ReleaseCheckpointSpace(CheckpointSize.OfPack);
            throw new CheckpointTooLargeException(bytes, _checkpointBytesWithPacksMax);
        }
    }

    /// <summary>
    /// Stops counting a removed item against the size limit of the metadata checkpoint at the start of each journal file.
    /// </summary>
    public void ReleaseCheckpointSpace(int bytes) => Interlocked.Add(ref _checkpointBytes, -bytes);

    /// <summary>
    /// Adds a recovered item to the size of the store's metadata checkpoint, without enforcing the limit. Call
    /// <see cref="CheckCheckpointSize"/> after the last item.
    /// </summary>
    public void ReserveCheckpointSpace(int bytes) => Interlocked.Add(ref _checkpointBytes, bytes);

    /// <summary>Throws <see cref="CheckpointTooLargeException"/> if the checkpoint does not fit in a journal file.</summary>
    public void CheckCheckpointSize()
    {
        long bytes = Interlocked.Read(ref _checkpointBytes);
        if (bytes > _checkpointBytesWithPacksMax)
        {
            throw new CheckpointTooLargeException(bytes, _checkpointBytesWithPacksMax);
        }
    }

    /// <summary>
    /// Builds the snapshot of all store metadata that is written at the start of each journal file. Requires the journal write lock.
    /// </summary>
    public IEnumerable<CheckpointItem> Checkpoint()
    {
        int spansMax = SpansMax();
        IEnumerable<CheckpointTopic> topics = _topics.Values.Select(
            topic => new CheckpointTopic(topic.Name, topic.Retention, [.. topic.Partitions.Select(log => OfPartition(log, spansMax))]));
        return new Checkpoint(
            NextPartition, new PackId(Volatile.Read(ref _nextPack)), Values.All, _packs, topics) { Clock = Clock?.Instant }.Items();
    }

    /// <summary>
    /// Returns the maximum checkpoint size: a journal file's size minus its header, the largest possible record and its reserved space. At
    /// least an eighth of the file counts as reserved. The actual reserve is larger only if a journal with many files is reopened with a
    /// much smaller file size.
    /// </summary>
    private static long BytesWithPacksMax(long fileBytes, int reserveBytes) =>
        Math.Max(0, (fileBytes / 2) - Math.Max(fileBytes / 8, reserveBytes) - JournalFileHeader.Bytes - AppendTimeRecorder.RecordBytes);

    /// <summary>
    /// Returns the number of append-time ranges per partition that fit in the checkpoint. The first range may exceed the times' share of
    /// the file: without it, retention uses entry timestamps after a restart, and can delete new entries.
    /// </summary>
    private int SpansMax()
    {
        long bytesPerSpan = (long)CheckpointItem.Stored.TotalBytes * Math.Max(1, _partitions.Count);
        long share = Math.Max(journalFileBytes / StoredTimesShareOfFile, bytesPerSpan);
        long free = _checkpointBytesWithPacksMax - Interlocked.Read(ref _checkpointBytes);
        return (int)Math.Max(0, Math.Min(share, free) / bytesPerSpan);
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
