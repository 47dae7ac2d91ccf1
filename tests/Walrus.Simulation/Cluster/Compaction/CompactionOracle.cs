using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>A record of the compacted topic. A null value is a tombstone.</summary>
internal readonly record struct KeyedRecord(string? Key, string? Value)
{
    public static KeyedRecord Of(Entry entry) => new(
        entry.Key is { } key ? Encoding.UTF8.GetString(key.Span) : null,
        entry.IsTombstone ? null : Encoding.UTF8.GetString(entry.Value.Span));
}

/// <summary>The records that one reader received between the log start and the log end.</summary>
internal sealed record Scan(long Start, long BeganAt)
{
    public SortedDictionary<long, KeyedRecord> Records { get; } = [];

    public long End => Records.Count == 0 ? Start : Records.Keys.Last() + 1;

    public long EndedAt { get; set; }

    /// <summary>
    /// The log start offset when the scan ended. A node with older metadata skips the records that were deleted below it.
    /// </summary>
    public long FinalStart { get; set; }
}

/// <summary>Compares reads of the compacted topic with the uncompacted log, which it builds from the acknowledgements.</summary>
internal sealed class CompactionOracle(ClusterWorld world)
{
    private readonly Dictionary<long, (KeyedRecord Record, long SentAt)> _log = [];
    private readonly List<Scan> _scans = [];

    /// <summary>A wrong clock can shorten the lag and the retention of tombstones.</summary>
    private readonly bool _areClocksRight = !world.Plan.HasWrongClocks;

    public long End => _log.Count;

    public void Acknowledged(Offset first, IEnumerable<KeyedRecord> records, long sentAt)
    {
        foreach ((int index, KeyedRecord record) in records.Index())
        {
            Demand(_log.TryAdd(first.Value + index, (record, sentAt)), "Deduplication", $"offset {first + index} was acknowledged twice.");
        }
    }

    public void Add(Scan scan) => _scans.Add(scan);

    /// <summary>
    /// Checks that an ack quorum has the output. A node that is down, or whose disk may have failed since, counts as having it.
    /// </summary>
    public void CheckSwap(PartitionCompacted swap)
    {
        SegmentId id = new(swap.Partition, swap.Result.Segment);
        if (!world.Plan.Disks.AreDisksStruck && world.Oracle.Metadata.Newest.FindPartition(id.Partition)!.Find(id.Number) is { } output)
        {
            int complete = output.Replicas.Nodes.Count(node => world.Up.GetValueOrDefault((int)node.Value) is not { HasEntered: true } up
                || up.Data.Segments.Find(id)?.End == output.SealedEnd);
            Demand(complete >= output.Replicas.AckQuorum, "InputsGoAfterQuorum", $"{id} replaced its inputs with {complete} replicas.");
        }
    }

    /// <summary>Checks all scans. Call when every record is acknowledged.</summary>
    public void CheckScans()
    {
        Demand(_log.Keys.All(offset => offset < End), "Deduplication", "an offset has a record that no producer had acknowledged there.");
        _scans.ForEach(Check);
    }

    /// <summary>
    /// Checks a scan after the last pass: only the latest value of each key remains, and the record that ends the segment.
    /// </summary>
    public void CheckFullyCompacted(Scan scan)
    {
        Dictionary<string, long> latest = LatestOffsets(End);
        foreach ((long offset, KeyedRecord record) in scan.Records)
        {
            bool isLive = record.Key is null
                || (latest[record.Key] == offset && (record.Value is not null || !world.Plan.Compaction!.AwaitsExpiry));
            Demand(isLive || offset == End - 1, "OneRecordPerKey", $"offset {offset} still has {record}.");
        }
    }

    private static void Demand(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, otherwise);
        }
    }

    private Dictionary<string, long> LatestOffsets(long end) => _log.Where(item => item.Key < end && item.Value.Record.Key is not null)
        .GroupBy(item => item.Value.Record.Key!, item => item.Key, StringComparer.Ordinal)
        .ToDictionary(offsets => offsets.Key, offsets => offsets.Max(), StringComparer.Ordinal);

    private void Check(Scan scan)
    {
        Dictionary<string, long> latest = LatestOffsets(scan.End);
        bool isQuick = _areClocksRight && scan.EndedAt - scan.BeganAt < CompactionPlan.DeleteRetention.Ticks;
        HashSet<string?> withValue = new(StringComparer.Ordinal);
        for (long offset = scan.Start, end = scan.End; offset < end; offset++)
        {
            Demand(
                _log.TryGetValue(offset, out (KeyedRecord Record, long SentAt) sent), "Provenance", $"offset {offset} was never written.");
            if (scan.Records.TryGetValue(offset, out KeyedRecord read))
            {
                Demand(read == sent.Record, "RecordsNeverChange", $"offset {offset} returned {read} in place of {sent.Record}.");
                _ = read.Value is null ? withValue.Remove(read.Key) : withValue.Add(read.Key);
                continue;
            }

            if (offset < scan.FinalStart)
            {
                continue;
            }

            TimeSpan age = _areClocksRight ? new TimeSpan(scan.EndedAt - sent.SentAt) : TimeSpan.MaxValue;
            bool isSuperseded = sent.Record.Key is { } key && latest[key] > offset;
            bool isExpired = sent.Record is { Key: not null, Value: null } && age >= CompactionPlan.DeleteRetention;
            Demand(isSuperseded || isExpired, "OnlyObsoleteRecordsGo", $"{sent.Record} is missing at offset {offset}.");
            Demand(age >= world.Plan.Compaction!.MinLag, "MinLagHolds", $"offset {offset} was removed after {age}.");
            Demand(
                isSuperseded || !isQuick || !withValue.Contains(sent.Record.Key),
                "DeletedKeysStayDeleted",
                $"a reader got a value of {sent.Record.Key}, but not its tombstone at offset {offset}.");
        }
    }
}
