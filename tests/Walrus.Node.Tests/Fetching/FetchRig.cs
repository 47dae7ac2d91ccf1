using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Frontends.Kafka.Fetching;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Kafka;
using Walrus.Testing;

namespace Walrus.Node.Tests.Fetching;

/// <summary>
/// The Fetch handler of one of three nodes, with one client connection. The nodes have real peer links and stores. The test controls
/// commits, the metadata and the clock.
/// </summary>
internal sealed class FetchRig : IDataPlane, IAsyncDisposable
{
    public static readonly TimeSpan LongWait = TimeSpan.FromMinutes(10);
    public static readonly TopicReference Topic = new(Guid.Empty, "logs");

    private readonly FetchHandler _handler;
    private int _catchUps;

    private FetchRig(TestNodes nodes, int node, ManualTime time, long stateMemoryBytes)
    {
        Budgets = new(stateMemoryBytes, NullLogger.Instance);
        (Nodes, Time) = (nodes, time);
        (View, Timers) = (new CountingView(nodes[node].View), new CountingTime(time));
        Peers = new ObservedPeers(nodes[node].Peers, new NodeId(node));
        Reader = new PartitionReader(View, Peers, nodes[node].Replicas, nodes[node].Peers.Log, Timers);
        Committed = new CommittedReader(Reader, View, Timers);
        Ends = new CommittedEnds(View, Peers, time);
        TopicLookup lookup = new(View, CatchUpAsync, time);
        LogServices services = new(View, lookup, nodes.Cluster, this, time);
        Context = new KafkaContext(View, services, this, time, new KafkaOptions());
        _handler = new FetchHandler(Context);
    }

    public TestNodes Nodes { get; }

    public KafkaContext Context { get; }

    /// <summary>How often the node has tried to catch up with the metadata leader.</summary>
    public int CatchUps => Volatile.Read(ref _catchUps);

    public ManualTime Time { get; }

    public CountingView View { get; }

    /// <summary>A waiting Fetch creates one timer each time it goes to sleep.</summary>
    public CountingTime Timers { get; }

    public ObservedPeers Peers { get; }

    public FetchSessionHolder Connection { get; } = new();

    public ByteBudget Budget { get; } = new(256 * 1024 * 1024);

    public bool ReachesMetadataLeader { get; set; } = true;

    public PartitionReader Reader { get; }

    public CommittedReader Committed { get; }

    public CommittedEnds Ends { get; }

    public StateBudgets Budgets { get; }

    public KafkaPartitions KafkaPartitions { get; } = new();

    SegmentHost IDataPlane.Segments => null!;

    PartitionRouter IDataPlane.Router => null!;

    GroupHost IDataPlane.KafkaGroups => null!;

    TransactionService IDataPlane.Transactions => null!;

    CoordinatorRelay IDataPlane.KafkaRelay => null!;

    /// <summary>Creates a topic with a partition for each assignment, and serves it on <paramref name="node"/>.</summary>
    public static async Task<FetchRig> StartAsync(
        int node, IEnumerable<SegmentAssignment> partitions, long stateMemoryBytes = 1 << 30, string? racks = null, int level = 5)
    {
        Scene scene = racks is null ? Scene.Of(3, level) : Scene.InZones(racks);
        scene.Does(Scene.Create(Topic.Name!, [.. partitions]));
        ManualTime time = new();
        FetchRig rig = new(await TestNodes.StartAsync(new FakeCluster(scene), 3, time), node, time, stateMemoryBytes);
        foreach ((PartitionId id, _, PartitionMetadata chain) in scene.State.Partitions())
        {
            foreach (NodeId replica in chain.Last.Replicas.Nodes)
            {
                rig.Nodes[(int)replica.Value].Replicas.Make(new SegmentId(id, chain.Last.Number), Offset.Zero);
            }
        }

        return rig;
    }

    /// <summary>A full request without a session. Partition i is read from offset <c>offsets[i]</c>.</summary>
    public static FetchRequest Full(TimeSpan wait, params long[] offsets) =>
        new(-1, wait, 1, 1 << 24, false, 0, -1, [new FetchTopic(Topic, [.. offsets.Select((offset, index) => At(index, offset))])]);

    public static FetchRequest Incremental(int session, int epoch, TimeSpan wait, params FetchPartition[] changed) =>
        new(-1, wait, 1, 1 << 24, false, session, epoch, changed.Length == 0 ? [] : [new FetchTopic(Topic, changed)]);

    public static FetchPartition At(int partition, long offset) => new(partition, -1, offset, -1, 1 << 20);

    /// <summary>Appends and commits records up to <paramref name="end"/>, on the given nodes or else on all replicas.</summary>
    public void Commit(int partition, long end, int bytes = 0, int[]? nodes = null)
    {
        SegmentMetadata last = Nodes.Cluster.State.FindPartition(Scene.Partition(1, partition))!.Last;
        SegmentId id = new(Scene.Partition(1, partition), last.Number);
        foreach (int node in nodes ?? [.. last.Replicas.Nodes.Select(replica => (int)replica.Value).OrderDescending()])
        {
            Nodes[node].Replicas[id].Append(new Offset(end), bytes);
            Nodes[node].Replicas.Commit(id, new Offset(end));
        }
    }

    /// <summary>If the returned task is incomplete, the request is waiting.</summary>
    public async Task<FetchResponse> FetchAsync(FetchRequest request, LibrdkafkaClient? client = null)
    {
        RequestHeader header = new(ApiVersionTable.Find((short)ApiKey.Fetch)!.Value, 12, 0, "test");
        KafkaReply reply = await _handler.HandleAsync(
            new KafkaCall(header, request, new ClientOrigin(null, null), CancellationToken.None, CancellationToken.None)
            {
                Session = new ClientSession("test", isSecure: true),
                Responses = Budget,
                FetchSession = Connection,
                Librdkafka = client,
            }).Soon();
        reply.Buffers?.Dispose();
        return (FetchResponse)reply.Answer!;
    }

    public async ValueTask DisposeAsync()
    {
        Connection.Close();
        await Nodes.DisposeAsync();
    }

    private ValueTask<bool> CatchUpAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _catchUps);
        return ValueTask.FromResult(ReachesMetadataLeader);
    }
}

internal static class FetchResponses
{
    public static FetchedPartition[] Partitions(this FetchResponse response) => [.. response.Topics.SelectMany(topic => topic.Partitions)];

    public static int[] WithRecords(this FetchResponse response) =>
        [.. response.Partitions().Where(partition => !partition.Records.IsEmpty).Select(partition => partition.Partition)];
}
