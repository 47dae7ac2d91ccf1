using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Joining;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

/// <summary>What a node makes of what others say before it serves.</summary>
public sealed class JoinClientTests : IAsyncDisposable
{
    /// <summary>Only a detector of hangs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly ClusterId Cluster = new(new Guid("11111111-2222-3333-4444-555555555555"));

    private static readonly JoinRegistration NewPod = new(4, Guid.NewGuid(), 1, "node-4", "pod-4", 8080, "pod-4", 6000);

    private readonly MemoryNetwork _memory = new();
    private readonly ManualTime _time = new();
    private readonly List<PeerNetwork> _networks = [];

    public async ValueTask DisposeAsync()
    {
        foreach (PeerNetwork network in _networks)
        {
            await network.DisposeAsync();
        }
    }

    /// <summary>Two lists in different orders founded two clusters.</summary>
    [Fact]
    public async Task IsThereACluster_WhenAnotherOneIsToFoundItToo_IsAnError()
    {
        JoinClient client = Client(Node(2, new ClusterId(Guid.NewGuid()), new WaitingService(founds: true)));

        (await Should.ThrowAsync<NodeStartException>(() => client.IsThereAClusterAsync(CancellationToken.None).WaitAsync(Patience))).Message
            .ShouldContain("same order");
    }

    [Fact]
    public async Task IsThereACluster_WhenAllOthersWaitToJoin_IsNot() =>
        (await Client(
            Node(
                2,
                new ClusterId(Guid.NewGuid()),
                new WaitingService(founds: false))).IsThereAClusterAsync(CancellationToken.None).WaitAsync(Patience)).ShouldBeFalse();

    /// <summary>The port for clients answers, so that nothing is gained by waiting.</summary>
    [Fact]
    public async Task Join_AtAPortForClients_SaysSoAtOnce()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using TempDirectory directory = new();
        NodeOptions options = node.Options with
        {
            NodeId = new NodeId(2),
            DataDirectory = directory.File("data"),
            Join = new PeerAddress("127.0.0.1", node.Host.Client.Port),
        };

        NodeStartException refused = await Should.ThrowAsync<NodeStartException>(() =>
            NodeHost.StartAsync(options, TimeProvider.System, CancellationToken.None).WaitAsync(Patience));

        refused.Message.ShouldMention($"127.0.0.1:{node.Host.Client.Port}", "peer address", "--raft-port");
    }

    /// <summary>After a restart of all nodes each waited for one after the other. No time passes here.</summary>
    [Fact]
    public async Task Find_MembersThatAnswerOnlyWhenAllAreAsked_FindsThemAll()
    {
        int left = 2;
        TaskCompletionSource allAsked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Handler handler = new(async () =>
        {
            if (Interlocked.Decrement(ref left) == 0)
            {
                allAsked.SetResult();
            }

            await allAsked.Task;
            return PeerReply.Answer(
                JsonSerializer.SerializeToUtf8Bytes(new JoinResponse { Cluster = Cluster.Value }, JoinJson.Default.JoinResponse));
        });
        JoinClient client = Client(Node(2, Cluster, handler), Node(3, Cluster, handler));

        FoundMembers found = await client.FindAsync(Cluster, "/data", CancellationToken.None).WaitAsync(Patience);

        found.Asked.Select(member => member.Node.Value).ShouldBe([2, 3]);
    }

    /// <summary>
    /// It was waiting for a cluster, and was taken in before it could answer; until then it called itself a member of one that does not
    /// exist.
    /// </summary>
    [Fact]
    public async Task Find_ANodeThatDoesNotAnswer_IsNotTakenForAMemberOfAnotherCluster()
    {
        JoinClient client = Client(
            Node(
                2,
                new ClusterId(Guid.NewGuid()),
                new Handler(() => Task.FromResult(PeerReply.Reject(new PeerErrorCode(PeerErrorCode.ServicesFrom), "gone")))));

        (await client.FindAsync(Cluster, "/data", CancellationToken.None).WaitAsync(Patience)).Asked.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("node 2 cannot resolve the joining node's address pod-4:6000 yet", true)]
    [InlineData("the joining node advertises pod-4:6000, which node 2 cannot resolve (no address); set --raft-advertise-host", false)]
    public async Task Join_WhileThisOrAnOlderReleaseCannotResolveTheNode_WaitsAndJoins(string rejection, bool isRetriable)
    {
        JoinResponse accepted = new() { Cluster = Cluster.Value };
        JoinResponse rejected = accepted with { Refusal = rejection, MayPass = isRetriable };
        int requests = 0;
        JoinClient client = Client(Node(2, Cluster, new Handler(() => Reply(++requests == 1 ? rejected : accepted))));

        Task<JoinResponse> joining = client.JoinAsync(NewPod, CancellationToken.None);
        await Wait.UntilAsync(() => joining.IsCompleted || _time.IsArmedFor(JoinClient.PauseMin));
        _time.Advance(JoinClient.PauseMin);

        (await joining.Soon()).Refusal.ShouldBeNull();
    }

    [Fact]
    public async Task Join_RejectedUntilTheTimeoutWhileAnotherMemberIsDown_ReportsTheRejection()
    {
        JoinResponse rejected = new() { Cluster = Cluster.Value, Refusal = "cannot resolve pod-4:6000", MayPass = true };
        PeerAddress down = new("10.0.0.3", 6000);
        JoinClient client = Client(Node(2, Cluster, new Handler(() => Reply(rejected))), down);
        _memory.OnAttempt = endpoint => _time.Advance(endpoint.Equals(down.ToEndPoint()) ? JoinClient.WaitMax * 2 : TimeSpan.Zero);

        NodeStartException failure = await Should.ThrowAsync<NodeStartException>(client.JoinAsync(NewPod, CancellationToken.None).Soon());

        failure.Message.ShouldMention("10.0.0.2:6000", "pod-4:6000");
        failure.Message.ShouldNotContain("--join");
    }

    [Fact]
    public async Task Join_AtAnUnreachableMember_ReportsItsAddressOnce()
    {
        JoinClient client = Client(new PeerAddress("pod-1", 6000));
        _memory.OnAttempt = _ => _time.Advance(JoinClient.WaitMax * 2);

        NodeStartException failure = await Should.ThrowAsync<NodeStartException>(client.JoinAsync(NewPod, CancellationToken.None).Soon());

        failure.Message.Split("pod-1:6000").Length.ShouldBe(2, failure.Message);
    }

    private static Task<PeerReply> Reply(JoinResponse response) =>
        Task.FromResult(PeerReply.Answer(JsonSerializer.SerializeToUtf8Bytes(response, JoinJson.Default.JoinResponse)));

    private JoinClient Client(params PeerAddress[] members)
    {
        PeerOptions guest = new() { Identity = new PeerIdentity(ClusterId.None, NodeId.None, default, new PeerAddress("10.0.0.1", 6000)) };
        return new JoinClient(new BootstrapClient(guest, _memory, _time), [.. members], _time, NullLogger<JoinClient>.Instance);
    }

    private PeerAddress Node(int node, ClusterId cluster, IPeerRequestHandler service)
    {
        PeerAddress address = new($"10.0.0.{node}", 6000);
        PeerOptions options =
            new() { Identity = new PeerIdentity(cluster, new NodeId(node), new Incarnation(1), address), TakesGuests = true };
        PeerServices services = new PeerServices().OnGuestRequest(ClusterChannels.Joining, JoinClient.Kind, service);
        PeerNetwork network = new(options, services, _memory, new Random(1), _time, NullLoggerFactory.Instance);
        _networks.Add(network);
        _memory.Listen(address.ToEndPoint(), network.AcceptAsync);
        network.Start();
        return address;
    }

    private sealed class Handler(Func<Task<PeerReply>> answer) : IPeerRequestHandler
    {
        public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken) => await answer();
    }
}
