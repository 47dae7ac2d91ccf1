using System.Text;
using Walrus.Mirroring;
using Walrus.Protocol;

namespace Walrus.Simulation.Cluster;

/// <summary>A partition of a mirror's source. Markers and aborted records appear as gaps.</summary>
internal sealed class SimSourceLog(long start)
{
    public List<BatchRecord> Records { get; } = [];

    public SourceRange Range { get; private set; } = new(start, start, start);

    public long GroupOffset { get; private set; } = start;

    /// <summary>A queue has finished all records below <see cref="GroupOffset"/>, and the one after the next.</summary>
    public OffsetDetails QueueDetails =>
        new(Done: Records.Exists(record => record.Offset.Value == GroupOffset + 1) && GroupOffset + 1 < Range.Stable
            ? [GroupOffset + 1, GroupOffset + 2]
            : []);

    /// <summary>Deletes records that the group has read, but none after <paramref name="copied"/>.</summary>
    public void Trim(long copied) => Range = Range with { Start = Math.Max(Range.Start, Math.Min(GroupOffset, copied)) };

    public void Advance(SimRandom random)
    {
        long end = Range.End;
        if (random.Chance(700))
        {
            Records.Add(new BatchRecord(Encoding.ASCII.GetBytes($"mirrored {end}"))
            {
                Offset = new Offset(end),
                Key = new[] { (byte)random.Below(8) },
                Timestamp = new EntryTimestamp(random.Below(1_000)),
            });
        }

        Range = Range with { End = end + 1, Stable = random.Chance(600) ? end + 1 : Range.Stable };
        GroupOffset = random.Chance(300) ? Range.Stable : GroupOffset;
    }

    public void EndTransaction() => Range = Range with { Stable = Range.End };
}

/// <summary>One mirror process's connection to a source with one topic, one group and possibly one queue.</summary>
internal sealed class SimSource(ClusterWorld world, IReadOnlyList<SimSourceLog> logs, bool isCompacted) : IMirrorSource
{
    public const string Topic = "mirrored";
    public const string Queue = "moving-queue";

    private readonly SortedDictionary<int, (long Next, bool IsAtEnd)> _positions = [];

    public async Task<SourceCluster> DescribeAsync(IReadOnlyList<string> patterns, CancellationToken cancellationToken)
    {
        await DelayAsync();
        SourceConfig policy = new("cleanup.policy", isCompacted ? "compact" : "delete", IsOverride: true);
        return new SourceCluster("source", [new SourceTopic(Topic, "id", [policy], [.. logs.Select(static log => log.Range)])]);
    }

    public Task<IReadOnlyDictionary<string, string>> IdentifyAsync(IReadOnlyList<string> topics, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<string, string>>(new Dictionary<string, string> { [Topic] = "id" });

    public Task<SourceReaders> ListGroupsAsync(IReadOnlySet<string>? promoting, CancellationToken cancellationToken)
    {
        Dictionary<PartitionKey, SimSourceLog> all =
            logs.Select(static (log, number) => (new PartitionKey(Topic, number), log)).ToDictionary();
        SourceGroup group = new("moving", all.ToDictionary(static log => log.Key, static log => log.Value.GroupOffset), []);
        SourceGroup queue = group with
        {
            Name = Queue,
            Kind = ReaderKind.NativeGroup,
            Details = all.ToDictionary(static log => log.Key, static log => log.Value.QueueDetails),
        };
        return Task.FromResult(new SourceReaders([group, queue]));
    }

    public void Assign(IReadOnlyList<(PartitionKey Partition, long Offset)> starts)
    {
        foreach ((PartitionKey partition, long offset) in starts)
        {
            _positions.Add(partition.Number, (offset, false));
        }
    }

    public void Unassign(IReadOnlyList<PartitionKey> partitions) =>
        partitions.Count(partition => _positions.Remove(partition.Number)).ShouldBe(partitions.Count);

    public async Task<IReadOnlyList<SourceRead>> PollAsync(CancellationToken cancellationToken)
    {
        await DelayAsync();
        List<SourceRead> reads = [];
        foreach ((int number, (long next, bool isAtEnd)) in _positions.ToArray())
        {
            long stable = logs[number].Range.Stable;
            if (next < stable || !isAtEnd)
            {
                long until = Math.Min(stable, next + world.Loop.Random.Between(1, 12));
                SourceRead read = new(new PartitionKey(Topic, number))
                {
                    End = until == stable ? stable : null,
                    IsInterrupted = world.Loop.Random.Chance(20),
                };

                // Records with different timestamp types need separate batches, which are then in flight together.
                read.Records.AddRange(logs[number].Records.Where(record => record.Offset.Value >= next && record.Offset.Value < until)
                    .Select(static record => new SourceRecord(record, HasAppendTime: record.Offset.Value % 5 == 0)));
                read.Error = world.Loop.Random.Chance(20) ? "a corrupt batch was skipped" : null;
                _positions[number] = (read.Error is null ? until : until + 2, until == stable);
                reads.Add(read);
            }
        }

        return reads;
    }

    private Task DelayAsync() => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, 80)), world.Clock);
}
