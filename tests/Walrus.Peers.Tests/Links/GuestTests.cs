using static Walrus.Peers.Tests.Handlers;

namespace Walrus.Peers.Tests.Links;

/// <summary>Nodes without an id, which ask before they belong to the cluster.</summary>
public sealed class GuestTests : IAsyncDisposable
{
    private static readonly PeerOptions Options =
        new() { Identity = new PeerIdentity(ClusterId.None, NodeId.None, new Incarnation(0), new PeerAddress("10.0.0.9", 9)) };
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private readonly MemoryNetwork _memory = new();
    private readonly TestNode _open;
    private readonly TestNode _closed;

    public GuestTests()
    {
        _open = TestNode.InMemory(_memory, TestNode.Options(1) with { TakesGuests = true });
        _closed = TestNode.InMemory(_memory, TestNode.Options(2));
        _open.Services
            .OnGuestRequest(
                Normal,
                Kind,
                Request((question, _) =>
                    ValueTask.FromResult(PeerReply.Answer(new[] { (byte)question.From.Node.Value, question.Payload.Span[0] }))))
            .OnRequest(Normal, SecondKind, Echo);
        _open.Network.Start();
        _closed.Network.Start();
    }

    public async ValueTask DisposeAsync()
    {
        await _open.DisposeAsync();
        await _closed.DisposeAsync();
        await _open.EmptyAsync();
    }

    [Fact]
    public async Task Ask_AnOpenService_IsAnsweredByANamedMember()
    {
        (PeerResponse answer, PeerIdentity? member) = await AskAsync(_open, Kind);
        answer.Payload.ToArray().ShouldBe([0, 7]);
        answer.Dispose();
        member.ShouldBe(_open.Network.Options.Identity);
    }

    [Fact]
    public async Task Ask_AServiceOfMembers_IsRefused()
    {
        (PeerResponse answer, _) = await AskAsync(_open, SecondKind);
        (answer.Outcome, answer.Code).ShouldBe((PeerOutcome.Refused, PeerErrorCode.UnknownKind));
    }

    [Fact]
    public async Task Ask_ANodeThatTakesNoGuests_SaysWhy()
    {
        HandshakeError refusal = HandshakeError.None;
        (PeerResponse answer, PeerIdentity? member) = await AskAsync(_closed, Kind, (why, _) => refusal = why);
        (answer.Outcome, member, refusal).ShouldBe((PeerOutcome.LinkDown, null, HandshakeError.NoGuests));
    }

    [Fact]
    public void Guest_WithAName_IsRefused() =>
        Should.Throw<ArgumentException>(() => new BootstrapClient(TestNode.Options(1), _memory, TimeProvider.System));

    private Task<(PeerResponse Answer, PeerIdentity? Member)> AskAsync(
        TestNode node, MessageKind kind, Action<HandshakeError, string>? unreached = null) =>
        new BootstrapClient(Options, _memory, TimeProvider.System)
            .AskAsync(node.Address, Normal, kind, new byte[] { 7 }, Long, unreached ?? ((_, _) => { }), CancellationToken.None).Soon();
}
