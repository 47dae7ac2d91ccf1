using System.Net;
using Microsoft.AspNetCore.Connections;
using Walrus.Peers.Tests.Frames;
using static Walrus.Peers.Tests.Handlers;

namespace Walrus.Peers.Tests.Links;

/// <summary>Links that come and go: pauses, addresses, removal, silence.</summary>
public sealed class ReconnectTests
{
    private readonly MemoryNetwork _memory = new();

    [Fact]
    public async Task Dial_NobodyThere_TriesAgainAsTimePassesAndConnectsInTheEnd()
    {
        ManualTime time = new();
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1), time);
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        EndPoint address = b.Address.ToEndPoint();
        _memory.Unlisten(address);
        TaskCompletionSource<bool> manyTimes = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _memory.OnAttempt = _ => (_memory.Attempts > 30 ? manyTimes : null)?.TrySetResult(true);
        a.Network.Start();
        b.Network.Start();
        PeerLink link = a.Network.SetPeer(b.Id, b.Address);
        (await a.Recorder.RefusedAsync()).Refusal.ShouldBe(HandshakeError.Unreachable);

        long before = time.GetTimestamp();
        await Wait.AdvancingAsync(manyTimes.Task, time, LinkLane.BackoffMin / 4);
        time.GetElapsedTime(before).ShouldBeGreaterThan(LinkLane.BackoffMax); // Ten attempts of each lane, ever slower.

        _memory.Listen(address, b.Network.AcceptAsync);
        Task<bool> connected = ConnectedAsync();
        await Wait.AdvancingAsync(connected, time, LinkLane.BackoffMin / 4);

        async Task<bool> ConnectedAsync()
        {
            await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None);
            return true;
        }
    }

    [Fact]
    public async Task Cut_TheObserverIsToldAndTheLinkComesBack()
    {
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1));
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        b.Services.OnMessage(Urgent, Kind, b.Recorder);
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        for (int i = 0; i < 3; i++)
        {
            (await a.Recorder.ConnectedAsync()).Peer.ShouldBe(b.Network.Options.Identity);
        }

        _memory.CutAll();
        for (int i = 0; i < 3; i++)
        {
            (await a.Recorder.EndedAsync()).Peer.ShouldBe(b.Id);
        }

        for (int i = 0; i < 3; i++)
        {
            await a.Recorder.ConnectedAsync();
        }

        link.TrySend(Urgent, Kind, new byte[] { 1 }).ShouldBe(SendOutcome.Queued);
        (await b.Recorder.MessageAsync()).ShouldBe([1]);
    }

    [Fact]
    public async Task Cut_WithQueuedMessages_SaysHowManyAreLost()
    {
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1));
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        b.Services.OnMessage(Normal, Kind, Message((_, stop) => new ValueTask(gate.Task.WaitAsync(stop))));
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        while (link.TrySend(Normal, Kind, new byte[100_000]) == SendOutcome.Queued)
        {
        }

        _memory.CutAll();
        // What the queue holds, less what an inbox may have taken meanwhile.
        (await a.Recorder.EndedAsync(PeerLane.Normal)).Lost.ShouldBeGreaterThan(20);
        gate.SetResult();
    }

    [Fact]
    public async Task SetPeer_AnotherAddress_MovesTheLink()
    {
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1));
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        // Else the second calls back at some time, and moves the link to where it says that it is.
        _memory.Unlisten(a.Address.ToEndPoint());
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        PeerAddress moved = new("10.9.9.9", 9);
        _memory.Listen(moved.ToEndPoint(), b.Network.AcceptAsync);
        _memory.Unlisten(b.Address.ToEndPoint());

        a.Network.SetPeer(b.Id, b.Address).ShouldBeSameAs(link); // The same address changes nothing.
        link.IsConnected(PeerLane.Urgent).ShouldBeTrue();
        a.Network.SetPeer(b.Id, moved).ShouldBeSameAs(link);
        (await a.Recorder.EndedAsync()).Reason.ShouldBe(LinkEndReason.AddressChanged);
        await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
    }

    [Fact]
    public async Task Caller_ThatStartedAnewAtAnotherAddress_IsDialledThere()
    {
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1));
        TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        await b.DialAsync(a);
        _memory.Unlisten(b.Address.ToEndPoint());
        await b.DisposeAsync();
        PeerOptions options = TestNode.Options(2, incarnation: 2);
        await using TestNode moved =
            TestNode.InMemory(_memory, options with { Identity = options.Identity with { Advertised = new PeerAddress("10.9.9.9", 9) } });
        moved.Network.Start();

        await moved.DialAsync(a);

        while (await a.Recorder.ConnectedAsync() != (moved.Network.Options.Identity, PeerLane.Urgent))
        {
            // The lanes to its earlier life, and the others to this one.
        }

        link.IsConnected(PeerLane.Urgent).ShouldBeTrue();
    }

    [Fact]
    public async Task Caller_ThatThisNodeWasNotToldOf_CanBeAnswered()
    {
        await using TestNode away = TestNode.InMemory(_memory, TestNode.Options(1));
        await using TestNode newcomer = TestNode.InMemory(_memory, TestNode.Options(4));
        newcomer.Services.OnMessage(Urgent, Kind, newcomer.Recorder);
        away.Network.Start();
        newcomer.Network.Start();

        await newcomer.DialAsync(away);

        (await away.Recorder.ConnectedAsync()).Peer.ShouldBe(newcomer.Network.Options.Identity);
        PeerLink back = away.Network.Find(newcomer.Id).ShouldNotBeNull();
        await back.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
        back.TrySend(Urgent, Kind, new byte[] { 7 }).ShouldBe(SendOutcome.Queued);
        (await newcomer.Recorder.MessageAsync()).ShouldBe([7]);
    }

    [Fact]
    public async Task SetPeer_WithTheAddressOfAnEarlierLife_LeavesTheLinkWhereThePeerSaysThatItIs()
    {
        await using TestNode away = TestNode.InMemory(_memory, TestNode.Options(1));
        await using TestNode moved = TestNode.InMemory(_memory, TestNode.Options(2, incarnation: 3));
        moved.Services.OnMessage(Urgent, Kind, moved.Recorder);
        away.Network.Start();
        moved.Network.Start();
        PeerLink link = await away.DialAsync(moved);

        away.Network.SetPeer(moved.Id, new PeerAddress("10.9.9.9", 9), new Incarnation(2)).ShouldBeSameAs(link);
        link.TrySend(Urgent, Kind, new byte[] { 7 }).ShouldBe(SendOutcome.Queued);
        (await moved.Recorder.MessageAsync()).ShouldBe([7]);

        away.Network.SetPeer(moved.Id, new PeerAddress("10.9.9.9", 9), new Incarnation(3));
        (await away.Recorder.EndedAsync()).Reason.ShouldBe(LinkEndReason.AddressChanged);
    }

    [Fact]
    public async Task RemovePeer_ClosesBothDirectionsAndRefusesUntilItIsSetAgain()
    {
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1));
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        await b.DialAsync(a);

        a.Network.RemovePeer(b.Id).ShouldBeTrue();
        a.Network.RemovePeer(b.Id).ShouldBeFalse();
        a.Network.Find(b.Id).ShouldBeNull();
        a.Network.Peers.ShouldBeEmpty();
        (await a.Recorder.EndedAsync()).Reason.ShouldBe(LinkEndReason.Removed);
        link.TrySend(Urgent, Kind, PeerPayload.Empty).ShouldBe(SendOutcome.LinkDown);
        (await b.Recorder.RefusedAsync()).Refusal.ShouldBe(HandshakeError.Removed);

        PeerLink again = await a.DialAsync(b);
        again.ShouldNotBeSameAs(link);
        await b.Network.Find(a.Id)!.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
    }

    [Fact]
    public async Task Caller_WhosePeerWasDown_IsDialledAtOnce()
    {
        ManualTime time = new();
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1), time);
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2));
        EndPoint address = b.Address.ToEndPoint();
        _memory.Unlisten(address);
        a.Network.Start();
        PeerLink link = a.Network.SetPeer(b.Id, b.Address);
        await time.WaitForArmedAsync(1 + Enum.GetValues<PeerLane>().Length).Soon();

        // The clock of the first stands still: only the second's call can make it dial.
        b.Network.Start();
        _memory.Listen(address, b.Network.AcceptAsync);
        await b.DialAsync(a);
        await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
    }

    [Fact]
    public async Task Quiet_Connection_SaysThatItIsAlive()
    {
        ManualTime time = new();
        await using TestNode node = TestNode.OnSockets(TestNode.Options(1), time);
        node.Services.OnMessage(Normal, Kind, node.Recorder);
        node.Network.Start();
        using RawPeer peer = await RawPeer.WelcomedAsync(node, PeerLane.Urgent);
        await peer.SendAsync(Bytes.Of(new FrameHeader(FrameKind.Message, Normal.Number, Kind.Value), new byte[] { 1 }));
        await node.Recorder.MessageAsync(); // From here on the connection is looked after.

        time.Advance(PeerOptions.KeepAliveDefault);
        (await peer.ReceiveAsync(takesPings: true)).Header.ShouldBe(new FrameHeader(FrameKind.Ping));
    }

    /// <summary>
    /// The others bear more silence by themselves, but who waits for answers on them must not wait any longer than the peer counts as
    /// there.
    /// </summary>
    [Fact]
    public async Task Silence_OnTheUrgentLane_EndsTheOthersWithIt()
    {
        ManualTime time = new();
        await using TestNode a = TestNode.InMemory(_memory, TestNode.Options(1), time);
        await using TestNode b = TestNode.InMemory(_memory, TestNode.Options(2), new ManualTime());
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        await AskAsync(link, Urgent); // From here on the connection is looked after.

        Task<(NodeId Peer, PeerLane Lane, LinkEndReason Reason, int Lost)> first = a.Recorder.EndedAsync();
        while (!first.IsCompleted)
        {
            // The other lanes are heard each second, if only by a refusal.
            await Task.WhenAny(first, AskAsync(link, Normal));
            await Task.WhenAny(first, AskAsync(link, Bulk));
            time.Advance(PeerOptions.KeepAliveDefault);
        }

        // Each says so when it has closed, in any order; some may be connected anew before that, and end again.
        (_, PeerLane lane, LinkEndReason reason, _) = await first;
        HashSet<PeerLane> ended = [lane];
        while (ended.Count < Enum.GetValues<PeerLane>().Length)
        {
            reason.ShouldBe(LinkEndReason.Silent);
            (_, lane, reason, _) = await a.Recorder.EndedAsync();
            ended.Add(lane);
        }

        reason.ShouldBe(LinkEndReason.Silent);
    }

    [Fact]
    public async Task Silence_TheIdleTime_EndsTheConnection()
    {
        ManualTime time = new();
        using Counters counters = new(new NodeId(86));
        await using TestNode node = TestNode.OnSockets(TestNode.Options(86), time);
        node.Services.OnMessage(Normal, Kind, node.Recorder);
        node.Network.Start();
        using RawPeer peer = await RawPeer.ServedAsync(node);
        await PassUntilAsync(peer.ClosedAsync(), time, counters);
        await counters.SeenAsync("connections.ended reason=silent");
    }

    [Fact]
    public async Task Silence_AfterHalfAFrame_EndsTheConnectionForThat()
    {
        ManualTime time = new();
        using Counters counters = new(new NodeId(105));
        await using TestNode node = TestNode.InMemory(_memory, TestNode.Options(105), time);
        node.Network.Start();
        await using ConnectionContext peer = await _memory.ConnectAsync(node.Address.ToEndPoint());
        await peer.Transport.Output.WriteAsync(RawPeer.HelloOf(9, node.Id));
        await peer.Transport.Input.ReadAsync().AsTask().Soon();

        // Each part is more than the connection holds, so that the first has been read once the second is written.
        byte[] message = Bytes.Of(new FrameHeader(FrameKind.Message), new byte[512 * 1024]);
        int part = message.Length / 4;
        await peer.Transport.Output.WriteAsync(message.AsMemory(0, part)).AsTask().Soon();
        await peer.Transport.Output.WriteAsync(message.AsMemory(part, part)).AsTask().Soon();
        Task ended = counters.SeenAsync("connections.ended reason=half_frame");
        await PassUntilAsync(ended, time, counters);
        await ended;
    }

    [Theory]
    [InlineData(ProxyFault.Hold, ProxyFault.None)]
    [InlineData(ProxyFault.None, ProxyFault.Hold)]
    [InlineData(ProxyFault.Hold, ProxyFault.Hold)]
    public async Task Partition_InEitherDirection_IsNoticedAndHeals(ProxyFault there, ProxyFault back)
    {
        TimeSpan idle = TimeSpan.FromMilliseconds(400);
        PeerOptions quick = TestNode.Options(1) with { KeepAlive = idle / 5, IdleTimeout = idle };
        await using TestNode a = TestNode.OnSockets(quick);
        await using TestNode b = TestNode.OnSockets(quick with { Identity = TestNode.Options(2).Identity });
        await using FaultyProxy proxy = new(new IPEndPoint(IPAddress.Loopback, b.Address.Port));
        b.Services.OnMessage(Urgent, Kind, b.Recorder);
        a.Network.Start();
        b.Network.Start();
        PeerLink link = a.Network.SetPeer(b.Id, new PeerAddress("127.0.0.1", proxy.EndPoint.Port));
        await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();

        proxy.Set(there, back);
        await a.Recorder.EndedAsync(PeerLane.Urgent);
        proxy.Heal();
        await SendUntilItArrivesAsync(link, b.Recorder).Soon();
    }

    [Fact]
    public async Task Proxy_BytesVanish_TheConnectionEndsAndTheNextOneWorks()
    {
        await using TestNode a = TestNode.OnSockets(TestNode.Options(1));
        await using TestNode b = TestNode.OnSockets(TestNode.Options(2));
        await using FaultyProxy proxy = new(new IPEndPoint(IPAddress.Loopback, b.Address.Port));
        b.Services.OnMessage(Urgent, Kind, b.Recorder).OnMessage(Urgent, SecondKind, Message((_, _) => ValueTask.CompletedTask));
        a.Network.Start();
        b.Network.Start();
        PeerLink link = a.Network.SetPeer(b.Id, new PeerAddress("127.0.0.1", proxy.EndPoint.Port));
        await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
        proxy.Connections.ShouldBeGreaterThan(0);
        proxy.Set(ProxyFault.Drop, ProxyFault.None);
        byte[] large = new byte[FrameConnection.FlushBytes * 3]; // More than the proxy takes at a time, so it is cut somewhere inside.
        link.TrySend(Urgent, SecondKind, large).ShouldBe(SendOutcome.Queued);
        link.TrySend(Urgent, SecondKind, large).ShouldBe(SendOutcome.Queued);
        proxy.Heal();
        proxy.Cut();
        await a.Recorder.EndedAsync(PeerLane.Urgent);
        await SendUntilItArrivesAsync(link, b.Recorder).Soon();
    }

    /// <summary>
    /// Lets time pass until a task completes, no faster than the node works: each time its one connection, of the normal lane, says that it
    /// is alive, and that has to leave first.
    /// </summary>
    private static async Task PassUntilAsync(Task ended, ManualTime time, Counters counters)
    {
        for (int pings = 1; !ended.IsCompleted; pings++)
        {
            time.Advance(PeerOptions.KeepAliveDefault * Liveness.QuietLaneFactor);
            await Wait.UntilAsync(() => ended.IsCompleted || counters["frames.sent lane=normal"] >= pings);
        }
    }

    private static async Task SendUntilItArrivesAsync(PeerLink link, Recorder receiver)
    {
        Task<byte[]> arrived = receiver.MessageAsync();
        while (!arrived.IsCompleted)
        {
            await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
            link.TrySend(Urgent, Kind, new byte[] { 1 });
            await Task.Yield();
        }

        await arrived;
    }

    private static async Task AskAsync(PeerLink link, PeerChannel channel)
    {
        using PeerResponse answer =
            await link.RequestAsync(channel, Kind, PeerPayload.Empty, PeerOptions.WaitMax, CancellationToken.None).Soon();
    }
}
