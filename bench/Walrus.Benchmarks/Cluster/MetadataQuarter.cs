using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Benchmarks.Cluster;

/// <summary>
/// What the metadata comes to in 90 days: 5,000 partitions that get entries all the time, three nodes that are restarted once a week, one
/// after another, and a retention of 30 days. Driven by the days of a calendar through the same decisions that nodes take; no disk and no
/// network.
/// </summary>
internal sealed class MetadataQuarter
{
    private const int Days = 90;
    private const int Topics = 50;
    private const int Partitions = 100;
    private const long EntriesADay = 10_000;
    private const int Starts = 5;
    private static readonly TimeSpan Kept = TimeSpan.FromDays(30);
    private static readonly DateTimeOffset First = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly ClusterId Cluster = new(new Guid("5f0f7c3a-93b5-4d3e-8d5f-0a2d0c6b7e11"));

    private readonly MetadataMachine _machine = new();
    private readonly Dictionary<(PartitionId, SegmentNumber), DateTimeOffset> _sealed = [];
    private readonly Dictionary<PartitionId, DateTimeOffset> _opened = [];
    private readonly int[] _lives = [0, 0, 0];
    private long _index;
    private long _most;
    private DateTimeOffset _now = First;

    private ClusterMetadata State => _machine.State;

    public static void Measure(BenchTable table)
    {
        long before = GC.GetTotalMemory(forceFullCollection: true);
        MetadataQuarter quarter = new();
        quarter.Live();
        quarter._sealed.Clear();
        quarter._sealed.TrimExcess();
        quarter._opened.Clear();
        quarter._opened.TrimExcess();
        long memory = GC.GetTotalMemory(forceFullCollection: true) - before;
        ArrayBufferWriter<byte> snapshot = new();
        quarter._machine.TakeSnapshot(snapshot);
        TimeSpan[] taken = new TimeSpan[Starts];
        for (int i = 0; i < Starts; i++)
        {
            long start = Stopwatch.GetTimestamp();
            new MetadataMachine().Restore(quarter._index, snapshot.WrittenSpan);
            taken[i] = Stopwatch.GetElapsedTime(start);
        }

        Array.Sort(taken);
        table.Note(string.Create(
            CultureInfo.InvariantCulture,
            $"metadata of {Topics * Partitions:N0} partitions after {Days} days: {quarter.State.SegmentCount:N0} segments "
                + $"({quarter._most:N0} at most), {memory / 1e6:N1} MB of memory, {snapshot.WrittenCount / 1e6:N2} MB of snapshot, "
                + $"read in {taken[Starts / 2].TotalMilliseconds:N0} ms; {quarter._index:N0} commands"));
        GC.KeepAlive(quarter);
    }

    private void Live()
    {
        TopicSettings settings = TopicSettings.Default with { Retention = new RetentionBounds(Kept, null) };
        Do(NewestLevel.Of(new BootstrapCluster(Cluster, new ClusterConfiguration(settings))));
        for (int node = 1; node <= _lives.Length; node++)
        {
            Start(node);
        }

        for (int topic = 0; topic < Topics; topic++)
        {
            Do(NewestLevel.Of(new CreateTopic
            {
                Name = new TopicName(string.Create(CultureInfo.InvariantCulture, $"topic-{topic}")),
                Partitions =
                    SegmentPlacement.ForTopic(PlacementFacts.From(State, static _ => true), Partitions, settings.ReplicationFactor)!.Value,
            }));
        }

        foreach ((PartitionId id, _, _) in State.Partitions())
        {
            _opened[id] = _now;
        }

        for (int day = 1; day <= Days; day++)
        {
            _now = First.AddDays(day);
            if (day % 7 is var weekday && weekday >= 1 && weekday <= _lives.Length)
            {
                Restart(weekday);
            }

            Retain();
            _most = Math.Max(_most, State.SegmentCount);
        }
    }

    /// <summary>A node hands over what it leads, starts again, and gets its share back.</summary>
    private void Restart(int node)
    {
        RollAll(node, other => other.Value != node);
        Start(node);
        for (int leader = 1; leader <= _lives.Length; leader++)
        {
            RollAll(leader, static _ => true);
        }
    }

    private void Start(int node)
    {
        NodeIncarnation life = new(new NodeId(node), new Incarnation(++_lives[node - 1]));
        Do(new RegisterNode
        {
            Cluster = Cluster,
            Node = life.Node,
            Store = new StoreId(new Guid(node, 0, 0, new byte[8])),
            Incarnation = life.Incarnation,
            Name = string.Create(CultureInfo.InvariantCulture, $"node-{node}"),
            ClientAddress = new NodeAddress("127.0.0.1", 9_090 + node),
            PeerAddress = new NodeAddress("127.0.0.1", 6_000 + node),
        });
        Do(new ActivateNode(life));
    }

    private void RollAll(int node, Func<NodeId, bool> isLive)
    {
        NodeIncarnation own = new(new NodeId(node), new Incarnation(_lives[node - 1]));
        while (RolloverPolicy.Decide(State, own, Led(own), isLive) is { Length: > 0 } decisions)
        {
            foreach (RolloverDecision decision in decisions)
            {
                SegmentMetadata segment = State.FindPartition(decision.Partition)!.Last;
                long entries = EntriesOf(decision.Partition);
                Do(NewestLevel.Of(
                    new CompleteSeal(decision.Partition, decision.Segment, decision.Epoch, own, segment.Base + entries, decision.Next),
                    entries,
                    _opened[decision.Partition],
                    _now));
                _sealed[(decision.Partition, decision.Segment)] = _now;
                _opened[decision.Partition] = _now;
            }
        }
    }

    private List<OpenSegmentFacts> Led(NodeIncarnation own) =>
    [
        .. State.Partitions().Where(item => item.Partition.Last.Leader == own)
            .Select(item =>
                new OpenSegmentFacts(
                    item.Id, item.Partition.Last.Number, item.Partition.Last.Epoch, EntriesOf(item.Id), EntriesOf(item.Id) * 1_024)),
    ];

    private long EntriesOf(PartitionId partition) => (long)(_now - _opened[partition]).TotalDays * EntriesADay;

    /// <summary>Segments go as a whole, when their last entry is too old.</summary>
    private void Retain()
    {
        foreach ((PartitionId id, _, PartitionMetadata partition) in State.Partitions())
        {
            if (partition.Segments.TakeWhile(
                segment => segment.IsSealed && _sealed[(id, segment.Number)] < _now - Kept).LastOrDefault() is { } last)
            {
                Do(new TrimSegments(id, last.Number));
            }
        }
    }

    private void Do(MetadataCommand command)
    {
        MetadataResult result = _machine.Apply(++_index, CommandCodec.Encode(command));
        if (!result.IsSuccess)
        {
            throw new InvalidOperationException($"{command}: {MetadataErrorTexts.Describe(result)}");
        }
    }
}
