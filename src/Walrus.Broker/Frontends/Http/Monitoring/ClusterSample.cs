using System.Collections.Frozen;
using System.Collections.Immutable;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>Where a consumer group is in one partition.</summary>
/// <param name="Partition">From 0.</param>
/// <param name="Position">Everything below is done with.</param>
/// <param name="End">Behind the last entry that readers see.</param>
/// <param name="Lag">Entries between them that are not done with.</param>
/// <param name="InFlight">Entries that consumers have.</param>
internal readonly record struct PartitionLag(int Partition, long Position, long End, long Lag, int InFlight);

/// <summary>A consumer group in one topic.</summary>
/// <param name="Key">Which.</param>
/// <param name="Members">Consumers that take part; null where members are not counted.</param>
/// <param name="Partitions">Where it is; for Kafka's only those that it has read.</param>
internal sealed record GroupSample(GroupKey Key, int? Members, ImmutableArray<PartitionLag> Partitions)
{
    /// <summary>Entries that it has not done with.</summary>
    public long Lag { get; } = Partitions.Sum(static partition => partition.Lag);
}

/// <summary>Names a group in a topic: Kafka's have names of their own.</summary>
internal readonly record struct GroupKey(TopicId Topic, string Name, bool IsKafka);

/// <summary>How all nodes stand at one moment, as far as they answer. Pure.</summary>
internal sealed class ClusterSample
{
    /// <summary>Numbers for each partition in <see cref="NodeStats.Ends"/>.</summary>
    private const int EndNumbers = 3;

    /// <summary>How much of a rate is new with each sample: one second alone jumps.</summary>
    private const double RateShare = 0.4;

    private readonly FrozenDictionary<PartitionId, Offset> _ends;
    private readonly FrozenDictionary<TopicId, double> _rates;
    private readonly FrozenDictionary<TopicId, long> _sums;

    private ClusterSample(DateTimeOffset at, ClusterMetadata state, IReadOnlyDictionary<NodeId, NodeStats> nodes, Dictionary<PartitionId, Offset> ends, ClusterSample? before)
    {
        At = at;
        State = state;
        Nodes = nodes;
        _ends = ends.ToFrozenDictionary();
        _sums = ends.GroupBy(static end => end.Key.Topic).ToFrozenDictionary(static topic => topic.Key, static topic => topic.Sum(static end => end.Value.Value));
        double seconds = before is null ? 0 : (at - before.At).TotalSeconds;
        _rates = seconds <= 0 ? FrozenDictionary<TopicId, double>.Empty : _sums
            .Where(topic => before!._sums.ContainsKey(topic.Key))
            .ToFrozenDictionary(static topic => topic.Key, topic =>
            {
                double now = Math.Max(0, topic.Value - before!._sums[topic.Key]) / seconds;
                double rate = before._rates.TryGetValue(topic.Key, out double old) && seconds < 2 * Limits.ConsoleLookInterval.TotalSeconds ? old + (RateShare * (now - old)) : now;
                return rate < 0.05 ? 0 : rate;
            });
        Groups = [.. nodes.Values.SelectMany(static node => node.Groups).Select(Place).OfType<GroupSample>().DistinctBy(static group => group.Key).OrderByDescending(static group => group.Lag).ThenBy(static group => group.Key.Name, StringComparer.Ordinal)];
    }

    /// <summary>When it was taken.</summary>
    public DateTimeOffset At { get; }

    /// <summary>The metadata then.</summary>
    public ClusterMetadata State { get; }

    /// <summary>What the nodes that answered have said.</summary>
    public IReadOnlyDictionary<NodeId, NodeStats> Nodes { get; }

    /// <summary>All consumer groups, those that are furthest behind first.</summary>
    public ImmutableArray<GroupSample> Groups { get; }

    /// <summary>Whether every group coordinator responded. The coordinators are the leaders of the internal topics.</summary>
    public bool HasAllGroups => State.Topics.Values
        .Where(static topic => topic.IsInternal)
        .All(topic => topic.Partitions.All(partition => Nodes.ContainsKey(partition.Last.Leader.Node)));

    /// <summary>Puts together what the nodes say. What a node that does not answer led is where it was <paramref name="before"/>.</summary>
    public static ClusterSample Of(DateTimeOffset at, ClusterMetadata state, IReadOnlyDictionary<NodeId, NodeStats> nodes, ClusterSample? before)
    {
        Dictionary<PartitionId, Offset> told = [];
        foreach (IReadOnlyList<long> ends in nodes.Values.Select(static node => node.Ends))
        {
            for (int index = 0; index + EndNumbers <= ends.Count; index += EndNumbers)
            {
                PartitionId partition = new(new TopicId(ends[index]), new PartitionNumber((int)ends[index + 1]));
                Offset end = new(Math.Max(0, ends[index + 2]));
                told[partition] = told.TryGetValue(partition, out Offset other) ? Offset.Max(end, other) : end; // A leader that was replaced may not know it yet.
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

    /// <summary>Behind the last entry of a partition that readers see.</summary>
    public Offset EndOf(PartitionId partition) => _ends.GetValueOrDefault(partition);

    /// <summary>The ends of a topic's partitions, summed up: how many entries it has ever had.</summary>
    public long SumOf(TopicId topic) => _sums.GetValueOrDefault(topic);

    /// <summary>Entries a second that a topic gets; null with the first sample.</summary>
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

        // One of ours reads all partitions, and is at the start of those of which nothing is known; Kafka's read what they choose.
        IEnumerable<int> partitions = group.IsKafka ? places.Keys.Where(number => number >= 0 && number < topic.Partitions.Length).Order() : Enumerable.Range(0, topic.Partitions.Length);
        return new GroupSample(new GroupKey(topic.Id, group.Name, group.IsKafka), group.Members, [.. partitions.Select(number =>
        {
            (long position, long doneAbove, int inFlight) = places.GetValueOrDefault(number);
            long from = Math.Max(position, topic.Partitions[number].Start.Value);
            long end = Math.Max(EndOf(topic.PartitionId(number)).Value, from);
            return new PartitionLag(number, from, end, Math.Max(0, end - from - doneAbove), inFlight);
        })]);
    }
}
