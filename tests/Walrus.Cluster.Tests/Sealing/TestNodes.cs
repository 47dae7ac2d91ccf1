using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Peers;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Sealing;

/// <summary>Nodes 1 to n with copies of their own and real links over memory, on one metadata.</summary>
internal sealed class TestNodes : IAsyncDisposable
{
    private readonly List<TestNode> _nodes = [];

    private TestNodes(FakeCluster cluster) => Cluster = cluster;

    public FakeCluster Cluster { get; }

    public TestNode this[int node] => _nodes[node - 1];

    public static async Task<TestNodes> StartAsync(FakeCluster cluster, int count, TimeProvider? time = null)
    {
        TestNodes nodes = new(cluster);
        MemoryNetwork memory = new();
        for (int node = 1; node <= count; node++)
        {
            nodes._nodes.Add(await TestNode.OpenAsync(memory, cluster.ViewOf(node), time ?? TimeProvider.System));
        }

        foreach (TestNode node in nodes._nodes)
        {
            await node.DialAsync(nodes._nodes.Where(other => other != node));
        }

        return nodes;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestNode node in _nodes)
        {
            node.Peers.StopWaiting(); // Else each of them lets the long questions of the others end first.
        }

        foreach (TestNode node in _nodes)
        {
            await node.DisposeAsync();
        }
    }
}

internal sealed class TestNode : IAsyncDisposable
{
    private TestNode(FakeView view, FakeReplicas replicas, SegmentPeers peers, PeerNetwork network, TimeProvider time)
    {
        View = view;
        Replicas = replicas;
        Peers = peers;
        Network = network;
        Reader = new PartitionReader(view, peers, replicas, peers.Log, time);
    }

    public FakeView View { get; }

    public FakeReplicas Replicas { get; }

    public SegmentPeers Peers { get; }

    public PeerNetwork Network { get; }

    public PartitionReader Reader { get; }

    /// <summary>The clock of its links stands still: no question is given up, and no link, because a busy machine is slow.</summary>
    public static async Task<TestNode> OpenAsync(MemoryNetwork memory, FakeView view, TimeProvider time)
    {
        FakeReplicas replicas = await FakeReplicas.OpenAsync();
        SegmentPeers peers = new(view, replicas, time, NullLoggerFactory.Instance);
        PeerServices services = new();
        peers.RegisterWith(services);
        PeerAddress address = new($"10.0.0.{view.Own.Node}", 7000);
        PeerNetwork network = new(
            new PeerOptions { Identity = new PeerIdentity(Scene.Home, view.Own.Node, view.Own.Incarnation, address) },
            services,
            memory,
            new System.Random(1),
            new ManualTime(),
            NullLoggerFactory.Instance);
        peers.Join(network);
        memory.Listen(address.ToEndPoint(), network.AcceptAsync);
        network.Start();
        return new TestNode(view, replicas, peers, network, time);
    }

    public async Task DialAsync(IEnumerable<TestNode> others)
    {
        foreach (TestNode other in others)
        {
            PeerLink link = Network.SetPeer(other.View.Own.Node, other.Network.Options.Identity.Advertised);
            foreach (PeerLane lane in Enum.GetValues<PeerLane>())
            {
                await link.WaitConnectedAsync(lane, CancellationToken.None).Soon();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Network.DisposeAsync().Soon();
        Peers.Dispose();
        await Replicas.DisposeAsync();
    }
}
