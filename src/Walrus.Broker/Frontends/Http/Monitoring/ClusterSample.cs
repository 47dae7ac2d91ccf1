using System.Collections.Frozen;
using System.Collections.Immutable;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>
/// A consumer group's progress in one partition. <c>Position</c> is the committed offset and <c>End</c> is the high watermark. <c>Lag</c>
/// counts the unacknowledged records.
/// </summary>
internal readonly record struct PartitionLag(int Partition, long Position, long End, long Lag, int InFlight);

/// <summary>A consumer group's progress in one topic. <c>Members</c> is null for native groups.</summary>
internal sealed record GroupSample(GroupKey Key, int? Members, ImmutableArray<PartitionLag> Partitions)
{
    /// <summary>The total lag across partitions, in records.</summary>
    public long Lag { get; } = Partitions.Sum(static partition => partition.Lag);

    /// <inheritdoc cref="GroupStats.OpenLetters"/>
    public long? OpenLetters { get; init; }

    /// <inheritdoc cref="GroupStats.OldestLetterTime"/>
    public long? OldestLetterTime { get; init; }

    /// <inheritdoc cref="GroupStats.Unfinished"/>
    public UnfinishedStats? Unfinished { get; init; }
}

/// <summary>Identifies a group within a topic. Kafka groups and native groups have separate namespaces.</summary>
internal readonly record struct GroupKey(TopicId Topic, string Name, bool IsKafka);

/// <summary>An immutable snapshot of the statistics of all nodes that responded.</summary>
internal sealed class ClusterSample
{
    /// <summary>Maximum age of the cluster state that a page shows; more frequent requests get the cached state.</summary>
    public static readonly TimeSpan ConsoleLookInterval = TimeSpan.FromSeconds(1);

    /// <summary>The number of values per partition in <see cref="NodeStats.Ends"/>.</summary>
    private const int EndNumbers = 3;

    /// <summary>The weight of the newest sample in the exponential moving average of a rate.</summary>
    private const double RateShare = 0.4;

    private readonly FrozenDictionary<PartitionId, Offset> _ends;
    private readonly Dictionary<PartitionId, long> _openBytes = [];
    private readonly FrozenDictionary<TopicId, double> _rates;
    private readonly FrozenDictionary<TopicId, long> _sums;

    private ClusterSample(
        DateTimeOffset at,
        ClusterMetadata state,
        IReadOnlyDictionary<NodeId, NodeStats> nodes,
        Dictionary<PartitionId, Offset> ends,
        ClusterSample? before)
    {
        At = at;
        State = state;
        Nodes = nodes;
        _ends = ends.ToFrozenDictionary();
        foreach (NodeStats node in nodes.Values)
        {
            foreach ((long[] led, long bytes) in node.Ends.Chunk(EndNumbers).Zip(node.OpenBytes ?? []))
            {
                _openBytes[new PartitionId(new TopicId(led[0]), new PartitionNumber((int)led[1]))] = bytes;
            }
        }

        _sums = ends.GroupBy(static end => end.Key.Topic)
            .ToFrozenDictionary(static topic => topic.Key, static topic => topic.Sum(static end => end.Value.Value));
        double seconds = before is null ? 0 : (at - before.At).TotalSeconds;
        _rates = seconds <= 0 ? FrozenDictionary<TopicId, double>.Empty : _sums
            .Where(topic => before!._sums.ContainsKey(topic.Key))
            .ToFrozenDictionary(static topic => topic.Key, topic =>
            {
                double now = Math.Max(0, topic.Value - before!._sums[topic.Key]) / seconds;
                double rate = before._rates.TryGetValue(topic.Key, out double old) && seconds < 2 * ConsoleLookInterval.TotalSeconds
                    ? old + (RateShare * (now - old))
                    : now;
                return rate < 0.05 ? 0 : rate;
            });
        Groups =
        [
            .. nodes.Values.SelectMany(static node => node.Groups)
            .Select(Place)
            .OfType<GroupSample>()
            .DistinctBy(static group => group.Key)
            .OrderByDescending(static group => group.Lag)
            .ThenBy(static group => group.Key.Name, StringComparer.Ordinal),
        ];
    }

    public DateTimeOffset At { get; }

    public ClusterMetadata State { get; }

    /// <summary>The statistics of each node that responded.</summary>
    public IReadOnlyDictionary<NodeId, NodeStats> Nodes { get; }

    /// <summary>All consumer groups, highest lag first.</summary>
    public ImmutableArray<GroupSample> Groups { get; private set; }

    /// <summary>Whether every group coordinator responded. The coordinators are the leaders of the internal topics.</summary>
    public bool HasAllGroups => State.Topics.Values
        .Where(static topic => topic.IsInternal)
        .All(topic => topic.Partitions.All(partition => Nodes.ContainsKey(partition.Last.Leader.Node)));

    /// <summary>
    /// Merges the nodes' statistics. A partition whose leader did not respond keeps its offset from <paramref name="before"/>.
    /// </summary>
    public static ClusterSample Of(
        DateTimeOffset at, ClusterMetadata state, IReadOnlyDictionary<NodeId, NodeStats> nodes, ClusterSample? before)
    {
        Dictionary<PartitionId, Offset> told = [];
        foreach (IReadOnlyList<long> ends in nodes.Values.Select(static node => node.Ends))
        {
            for (int index = 0; index + EndNumbers <= ends.Count; index += EndNumbers)
            {
                PartitionId partition = new(new TopicId(ends[index]), new PartitionNumber((int)ends[index + 1]));
                Offset end = new(Math.Max(0, ends[index + 2]));
                // If two nodes report the partition, use the higher offset. The lower one comes from a former leader.
                told[partition] = told.TryGetValue(partition, out Offset other) ? Offset.Max(end, other) : end;
            }
        }

        Dictionary<PartitionId, Offset> known = [];
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in state.Partitions())
        {
            if (!topic.IsInternal)
            {
                Offset end = told.TryGetValue(id, out Offset now) || (before?._ends.TryGetValue(id, out now) ?? false) ? now : Offset.Zero;
                known[id] = Offset.Max(end, partition.Last.Base);
            }
        }

        return new ClusterSample(at, state, nodes, known, before);
    }

    /// <summary>
    /// Subtracts the transaction markers and aborted records at the group's position from each lag, because consumers never receive them.
    /// Modifies the sample, so call it before the sample is shared.
    /// </summary>
    public async Task DiscountHiddenAsync(CommittedReader reader)
    {
        GroupSample[] groups = await Task.WhenAll(Groups.Select(async group => new GroupSample(
            group.Key, group.Members,
            [.. await Task.WhenAll(group.Partitions.Select(partition => DiscountAsync(group, partition)))])
        {
            OpenLetters = group.OpenLetters,
            OldestLetterTime = group.OldestLetterTime,
            Unfinished = group.Unfinished,
        }));
        Groups = [.. groups.OrderByDescending(static group => group.Lag)];

        async Task<PartitionLag> DiscountAsync(GroupSample group, PartitionLag at)
        {
            PartitionId id = new(group.Key.Topic, new PartitionNumber(at.Partition));
            string? queue = group.Key.IsKafka ? null : group.Key.Name;
            Offset next = await reader.SkipHiddenAsync(id, new Offset(at.Position), new Offset(at.End), queue);
            return at with { Lag = Math.Min(at.Lag, at.End - next.Value) };
        }
    }

    /// <summary>Returns the partition's high watermark.</summary>
    public Offset EndOf(PartitionId partition) => _ends.GetValueOrDefault(partition);

    /// <summary>Returns the size of one replica of the partition in bytes, or null if a segment's size is unknown.</summary>
    public long? BytesOf(PartitionId id, PartitionMetadata partition) => partition.Segments.Aggregate<SegmentMetadata, long?>(
        0,
        (sum, segment) => sum + (segment.IsSealed ? segment.KnownBytes
            : _openBytes.TryGetValue(id, out long bytes) ? bytes
            : EndOf(id) <= segment.Base ? 0
            : null));

    /// <summary>Returns the sum of a topic's high watermarks.</summary>
    public long SumOf(TopicId topic) => _sums.GetValueOrDefault(topic);

    /// <summary>Returns a topic's produce rate in records per second, or null for its first sample.</summary>
    public double? RateOf(TopicId topic) => _rates.TryGetValue(topic, out double rate) ? rate : null;

    private GroupSample? Place(GroupStats group)
    {
        if (State.FindTopic(new TopicId(group.Topic)) is not { IsInternal: false } topic)
        {
            return null;
        }

        Dictionary<int, (long Position, long DoneAbove, int InFlight)> places = [];
        for (int index = 0; index + GroupStats.PlaceNumbers <= group.Places.Count; index += GroupStats.PlaceNumbers)
        {
            places[(int)group.Places[index]] = (group.Places[index + 1], group.Places[index + 2], (int)group.Places[index + 3]);
        }

        // A native group reads every partition. For a Kafka group, only assigned partitions and those with an offset count.
        IEnumerable<int> partitions = group.IsKafka
            ? places.Keys.Where(number => number >= 0 && number < topic.Partitions.Length).Order()
            : Enumerable.Range(0, topic.Partitions.Length);
        return new GroupSample(new GroupKey(topic.Id, group.Name, group.IsKafka), group.Members, [.. partitions.Select(number =>
        {
            (long position, long doneAbove, int inFlight) = places.GetValueOrDefault(number);
            long from = Math.Max(position, topic.Partitions[number].Start.Value);
            long end = Math.Max(EndOf(topic.PartitionId(number)).Value, from);
            return new PartitionLag(number, from, end, Math.Max(0, end - from - doneAbove), inFlight);
        })])
        {
            OpenLetters = group.OpenLetters,
            OldestLetterTime = group.OldestLetterTime,
            Unfinished = group.Unfinished,
        };
    }
}
