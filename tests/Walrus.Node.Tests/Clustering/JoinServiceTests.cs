using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Node.Joining;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Security;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

/// <summary>What a member makes of questions from outside.</summary>
public sealed class JoinServiceTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public async Task Question_OfTheLargestSizeAndOneByteMore_IsAnsweredAndRefused(int beyond, bool isAnswered)
    {
        PeerReply reply = await AskAsync(Encoding.UTF8.GetBytes("{}".PadRight(JoinService.QuestionBytesMax + beyond)));

        (reply.Rejection is null).ShouldBe(isAnswered);
    }

    [Theory]
    [InlineData("")]
    [InlineData("not json")]
    [InlineData("""{"register":{"node":"x"}}""")]
    [InlineData("null")]
    public async Task Question_ThatCannotBeRead_IsRefused(string question) =>
        (await AskAsync(Encoding.UTF8.GetBytes(question))).Rejection.ShouldNotBeNull();

    [Fact]
    public async Task Registration_AtANodeThatHasNoClusterYet_IsToldToComeBack()
    {
        JoinRequest question =
            new() { Register = new JoinRegistration(2, Guid.NewGuid(), 1, "node-2", "127.0.0.1", 9092, "127.0.0.1", 6002) };

        PeerReply reply = await AskAsync(JsonSerializer.SerializeToUtf8Bytes(question, JoinJson.Default.JoinRequest));

        JoinResponse answer = JsonSerializer.Deserialize(reply.Payload.Head.Span, JoinJson.Default.JoinResponse)!;
        answer.Refusal.ShouldNotBeNullOrEmpty();
        answer.MayPass.ShouldBeTrue();
    }

    [Fact]
    public async Task Registration_UnderTheIdOfANodeThatDoesNotAnswer_IsToldAsWhichIncarnationToComeAgain()
    {
        JoinResponse answer = await RegisterAsync(isLive: false, replaces: false);

        answer.ComeAs.ShouldBe(8);
        answer.Refusal.ShouldMention("node id 2", "another data directory");
        (answer.MayPass, answer.IsIdInUse).ShouldBe((true, false));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Registration_UnderTheIdOfANodeThatAnswers_IsRefusedAndSaysWhere(bool replaces)
    {
        JoinResponse answer = await RegisterAsync(isLive: true, replaces);

        answer.ComeAs.ShouldBeNull();
        answer.Refusal.ShouldMention("running", "127.0.0.1:6002");
        (answer.MayPass, answer.IsIdInUse).ShouldBe((true, true), "it may have ended a moment ago");
    }

    [Fact]
    public async Task Registration_ThatReplacesTheStore_IsProposedAndToldTheStoresNumber()
    {
        JoinResponse answer = await RegisterAsync(isLive: false, replaces: true);

        answer.Refusal.ShouldBeNull();
        answer.StoreNumber.ShouldBe(1);
    }

    /// <summary>A join that was cut short has left a log of that cluster in the store, which would go on in another one.</summary>
    [Fact]
    public async Task Registration_OfANodeThatAnotherClusterHasTakenIn_IsRefusedForGood()
    {
        JoinResponse answer = await RegisterAsync(isLive: false, replaces: true, cluster: Guid.NewGuid());

        answer.Refusal.ShouldNotBeNull().ShouldContain("belongs to cluster");
        (answer.MayPass, answer.ComeAs).ShouldBe((false, null));
    }

    [Fact]
    public async Task Registration_AtAMemberThatHasNotAppliedRequiredAccessYet_IsRejectedAndRevealsNothing()
    {
        MetadataFeed feed = new();
        Machine machine = new(feed);
        machine.Do(new BootstrapCluster(machine.Cluster, ClusterConfiguration.Default) { Level = FormatLevel.Baseline });
        machine.Do(new CreateSecret(ClusterSecret.Generate()));
        machine.Do(machine.Register(1, Guid.NewGuid(), 1));
        User admin = new User("admin") { IsAdministrator = true }.With(ScramCredential.Of(ScramMechanism.Sha512, "password", "salt"u8));
        ClusterView view = new(new NodeIncarnation(new NodeId(1), new Incarnation(1)), feed, new PeerLiveness());
        JoinService service = new(
            view,
            new NoProposer(),
            static () => [new(1, "127.0.0.1", 6001)],
            _ => new(machine.Do(new ChangeAccess(0, [new SetUser(admin), new SetMode(AccessMode.Required)])).IsSuccess),
            TimeProvider.System,
            NullLoggerFactory.Instance);

        JoinResponse answer =
            await SendAsync(service, new() { Register = new(2, Guid.NewGuid(), 1, "b", "127.0.0.1", 9092, "127.0.0.1", 6002) });

        (answer.NeedsLogin, answer.Secret, answer.Members.Length).ShouldBe((true, null, 0));
        (await SendAsync(service, new() { MemberToken = view.State.Secret!.Sign(JoinRequest.MemberLabel) })).Members.Length.ShouldBe(1);
    }

    [Fact]
    public async Task Registration_BeforeItsNameResolves_IsRetriableAndSucceedsLater()
    {
        bool isPublished = false;
        JoinService service = Member(
            TimeProvider.System, _ => isPublished ? [IPAddress.Loopback] : throw new SocketException((int)SocketError.HostNotFound));

        JoinResponse early = await SendAsync(service, RequestOfNewPod());
        isPublished = true;
        JoinResponse late = await SendAsync(service, RequestOfNewPod());

        early.MayPass.ShouldBeTrue();
        early.Refusal.ShouldMention("cannot resolve", "pod-2:6000");
        late.Refusal.ShouldBeNull();
    }

    [Fact]
    public async Task Registration_WhileTheLookupHangs_IsRetriableAndNamesDns()
    {
        ManualTime time = new();
        TaskCompletionSource<IPAddress[]> dns = new();
        JoinService service = Member(time, _ => dns.Task.Result);

        JoinResponse response = await Wait.AdvancingAsync(SendAsync(service, RequestOfNewPod()), time, JoinService.ProposalMax);
        dns.SetResult([]);

        response.MayPass.ShouldBeTrue();
        response.Refusal.ShouldMention("pod-2:6000", "DNS lookup failed");
    }

    [Fact]
    public void RejectionLog_OfNodesThatRetry_HasEachRejectionOncePerInterval()
    {
        RejectionLogFilter filter = new();

        filter.ShouldLog(2, "unresolved", TimeSpan.Zero).ShouldBeTrue();
        filter.ShouldLog(3, "unresolved", TimeSpan.Zero).ShouldBeTrue();
        filter.ShouldLog(2, "unresolved", RejectionLogFilter.RepeatInterval / 2).ShouldBeFalse();
        filter.ShouldLog(3, "no leader", RejectionLogFilter.RepeatInterval / 2).ShouldBeTrue();
        filter.ShouldLog(2, "unresolved", RejectionLogFilter.RepeatInterval).ShouldBeTrue();
    }

    private static JoinRequest RequestOfNewPod() => new() { Register = new(2, Guid.NewGuid(), 1, "node-2", "pod-2", 8080, "pod-2", 6000) };

    private static JoinService Member(TimeProvider time, Func<string, IPAddress[]> lookUp)
    {
        MetadataFeed feed = new();
        Machine machine = new(feed);
        machine.Do(new BootstrapCluster(machine.Cluster, ClusterConfiguration.Default) { Level = FormatLevel.Baseline });
        machine.Do(machine.Register(1, Guid.NewGuid(), 1));
        ClusterView view = new(new NodeIncarnation(new NodeId(1), new Incarnation(1)), feed, new PeerLiveness());
        return new(view, machine, () => [], static _ => new(true), time, NullLoggerFactory.Instance) { Resolver = new(lookUp) };
    }

    /// <summary>What a node with a new store is told that comes as node 2, which is registered as incarnation 7 with another one.</summary>
    private static async Task<JoinResponse> RegisterAsync(bool isLive, bool replaces, Guid cluster = default)
    {
        MetadataFeed feed = new();
        Machine machine = new(feed);
        machine.Do(new BootstrapCluster(machine.Cluster, ClusterConfiguration.Default) { Level = FormatLevel.Baseline });
        machine.Do(machine.Register(1, Guid.NewGuid(), 1));
        machine.Do(machine.Register(2, Guid.NewGuid(), 7));
        PeerLiveness liveness = new();
        if (isLive)
        {
            liveness.Connected(
                new PeerIdentity(machine.Cluster, new NodeId(2), new Incarnation(7), new PeerAddress("127.0.0.1", 6002)), PeerLane.Urgent);
        }

        ClusterView view = new(new NodeIncarnation(new NodeId(1), new Incarnation(1)), feed, liveness);
        JoinService service = new(view, machine, () => [], static _ => new(true), TimeProvider.System, NullLoggerFactory.Instance);
        JoinRequest question = new()
        {
            Register = new JoinRegistration(
                2,
                Guid.NewGuid(),
                replaces ? 8 : 1,
                "node-2",
                "127.0.0.1",
                9092,
                "127.0.0.1",
                6002) { Replaces = replaces, Cluster = cluster },
        };
        return await SendAsync(service, question);
    }

    private static async Task<JoinResponse> SendAsync(JoinService service, JoinRequest question)
    {
        PeerIdentity guest = new(ClusterId.None, NodeId.None, default, new PeerAddress("127.0.0.1", 6002));
        byte[] bytes = JsonSerializer.SerializeToUtf8Bytes(question, JoinJson.Default.JoinRequest);
        PeerReply reply = await service.HandleAsync(new PeerMessage(guest, 9, JoinClient.Kind, bytes), CancellationToken.None);
        return JsonSerializer.Deserialize(reply.Payload.Head.Span, JoinJson.Default.JoinResponse)!;
    }

    /// <summary>The metadata of a cluster, which takes what is proposed.</summary>
    private sealed class Machine(MetadataFeed feed) : IMetadataProposer
    {
        private readonly MetadataMachine _machine = new(feed);
        private long _index;

        public ClusterId Cluster { get; } = new(Guid.NewGuid());

        public MetadataResult Do(MetadataCommand command) => _machine.Apply(++_index, CommandCodec.Encode(command));

        public RegisterNode Register(int node, Guid store, int incarnation) => new()
        {
            Cluster = Cluster,
            Node = new NodeId(node),
            Store = new StoreId(store),
            Incarnation = new Incarnation(incarnation),
            Name = $"node-{node}",
            ClientAddress = new NodeAddress("127.0.0.1", 9090 + node),
            PeerAddress = new NodeAddress("127.0.0.1", 6000 + node),
        };

        public ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken) =>
            new(new ProposalOutcome(ProposalStatus.Applied, Do(command)));
    }

    private static async Task<PeerReply> AskAsync(byte[] question)
    {
        ClusterView view = new(new NodeIncarnation(new NodeId(1), new Incarnation(1)), new MetadataFeed(), new PeerLiveness());
        JoinService service = new(view, new NoProposer(), () => [], static _ => new(true), TimeProvider.System, NullLoggerFactory.Instance);
        PeerIdentity guest = new(ClusterId.None, NodeId.None, default, new PeerAddress("127.0.0.1", 6002));
        return await service.HandleAsync(new PeerMessage(guest, 9, JoinClient.Kind, question), CancellationToken.None);
    }

    private sealed class NoProposer : IMetadataProposer
    {
        public ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("Nothing may be proposed.");
    }
}
