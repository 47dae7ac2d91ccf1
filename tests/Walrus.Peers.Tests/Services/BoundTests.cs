using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Walrus.Peers.Tests.Connections;
using Walrus.Peers.Tests.Frames;
using static Walrus.Peers.Tests.Handlers;

namespace Walrus.Peers.Tests.Services;

/// <summary>What one peer can make a node hold, and whom it can hold up.</summary>
public sealed class BoundTests : IAsyncDisposable
{
    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MemoryNetwork _memory = new();
    private readonly TestNode _a;
    private readonly TestNode _b;

    public BoundTests()
    {
        _a = TestNode.InMemory(_memory, TestNode.Options(1));
        _b = TestNode.InMemory(_memory, TestNode.Options(2));
        _b.Services.OnMessage(Normal, Kind, Message(async (_, _) => await _gate.Task))
            .OnMessage(Other, Kind, _b.Recorder)
            .OnMessage(Urgent, Kind, _b.Recorder)
            .OnRequest(Normal, SecondKind, Request(async (_, stop) =>
            {
                await _gate.Task.WaitAsync(stop);
                return PeerReply.Answer(PeerPayload.Empty);
            }));
        _a.Network.Start();
        _b.Network.Start();
    }

    public async ValueTask DisposeAsync()
    {
        _gate.TrySetResult();
        await _a.DisposeAsync();
        await _b.DisposeAsync();
        await _a.EmptyAsync();
        await _b.EmptyAsync();
    }

    [Fact]
    public async Task Message_ItsChannelIsStuck_OtherChannelsOfTheLaneGoOn()
    {
        PeerLink link = await _a.DialAsync(_b);
        link.TrySend(Normal, Kind, new byte[] { 1 });
        link.TrySend(Other, Kind, new byte[] { 2 });
        (await _b.Recorder.MessageAsync()).ShouldBe([2]);
    }

    [Fact]
    public async Task Messages_TheLaneIsFull_TheUrgentLaneGoesOnAndMemoryIsBounded()
    {
        PeerLink link = await _a.DialAsync(_b);
        byte[] payload = new byte[100_000];
        long taken = 0;
        SendOutcome outcome = SendOutcome.Queued;
        int pushed = 0;
        while (pushed < 3)
        {
            // Full, and full again after others had their turn: nothing moves any more.
            outcome = link.TrySend(Normal, Kind, payload);
            taken += outcome == SendOutcome.Queued ? payload.Length : 0;
            pushed = outcome == SendOutcome.Queued ? 0 : pushed + 1;
            link.TrySend(Urgent, Kind, new byte[] { 7 }).ShouldBe(SendOutcome.Queued);
            (await _b.Recorder.MessageAsync()).ShouldBe([7]);
        }

        // Queue, what is being written, two pipes, what is being read, inbox.
        taken.ShouldBeLessThanOrEqualTo(PeerOptions.SendQueueBytesDefault + ChannelInbox.BytesMax + (10 * payload.Length));
        taken.ShouldBeGreaterThan(PeerOptions.SendQueueBytesDefault - (2 * payload.Length));
        _b.Network.Counts.Payloads.ShouldBeLessThanOrEqualTo((ChannelInbox.BytesMax / payload.Length) + 2);

        _gate.SetResult();
        while (link.TrySend(Normal, Kind, payload) != SendOutcome.Queued)
        {
            await Task.Yield();
        }
    }

    [Fact]
    // xunit's context takes its time with thousands of continuations.
    public Task Requests_MoreThanMayBeInFlight_AreRefusedBeforeTheyAreSent() => Task.Run(async () =>
    {
        PeerLink link = await _a.DialAsync(_b);
        Task<PeerResponse>[] waiting =
            [
                .. Enumerable.Range(0, PeerOptions.PeerRequestsInFlightMax)
                .Select(
                    _ => link.RequestAsync(Normal, SecondKind, PeerPayload.Empty, PeerOptions.WaitMax, CancellationToken.None).AsTask()),
            ];

        (await link.RequestAsync(Normal, SecondKind, PeerPayload.Empty, PeerOptions.WaitMax, CancellationToken.None).Soon()).Outcome
            .ShouldBe(PeerOutcome.QueueFull);
        _gate.SetResult();
        (await Task.WhenAll(waiting).Soon()).Count(answer => answer.IsAnswered).ShouldBe(waiting.Length);
    });

    [Fact]
    public void Calls_PastTheirNumberOrBytes_AreBusy()
    {
        CallTable calls = new();
        for (int i = 0; i < PeerOptions.PeerRequestsInFlightMax; i++)
        {
            calls.Rejects(1).ShouldBeNull();
        }

        calls.Rejects(1).ShouldBe(PeerErrorCode.Busy);

        calls = new CallTable();
        calls.Rejects(CallTable.RequestBytesHandledMax).ShouldBeNull();
        calls.Rejects(1).ShouldBe(PeerErrorCode.Busy);

        calls = new CallTable();
        calls.Rejects(1).ShouldBeNull();
        calls.CloseAsync().IsCompleted.ShouldBeFalse();
        calls.Rejects(1).ShouldBe(PeerErrorCode.Stopping);
    }

    [Fact]
    public async Task Inbox_PastItsNumber_MakesTheReaderWait()
    {
        ChannelInbox inbox = new(_ => new ValueTask(_gate.Task), _ => { });
        Task loop = inbox.RunAsync();
        for (int i = 0; i < ChannelInbox.MessagesMax; i++)
        {
            inbox.AddAsync(default).AsTask().IsCompleted.ShouldBeTrue();
        }

        Task waiting = inbox.AddAsync(default).AsTask();
        waiting.IsCompleted.ShouldBeFalse();
        _gate.SetResult();
        await waiting.Soon();
        await inbox.EmptyAsync().AsTask().Soon();
        inbox.Close();
        await loop.Soon();
    }

    [Fact]
    public async Task Accepted_MoreThanMayBe_AreTurnedAway()
    {
        using PeerContext context = IdleConnection.NewContext(new ManualTime());
        using PeerAcceptor reception = new(context, (_, _) => { });
        for (int i = 0; i < PeerOptions.ConnectionsMax; i++)
        {
            reception.Places.TryEnter().ShouldBeTrue();
        }

        await using MemoryStream said = new();
        await using DefaultConnectionContext caller = new() { Transport = new StreamPipes(said) };
        await reception.ServeAsync(caller).Soon();
        ReadOnlySequence<byte> bytes = new(said.ToArray());
        FrameCodec.TryRead(ref bytes, PeerOptions.HandshakeBytesMax, out Frame refusal).ShouldBe(FrameStatus.Frame);
        refusal.Header.ShouldBe(new FrameHeader(FrameKind.Reject, Code: (ushort)HandshakeError.TooMany));
        reception.Places.Leave();
        reception.Places.TryEnter().ShouldBeTrue();
        reception.Places.Count.ShouldBe(PeerOptions.ConnectionsMax);
    }

    [Fact]
    public async Task Request_BeyondTheBound_IsRefusedAndItsHandlerKnows()
    {
        ShutHandler handler = new(_gate.Task);
        await using TestNode node = TestNode.OnSockets(TestNode.Options(3));
        node.Services.OnRequest(Normal, Kind, handler);
        node.Network.Start();
        using RawPeer peer = await RawPeer.WelcomedAsync(node);
        await peer.SendAsync([.. Enumerable.Range(1, PeerOptions.PeerRequestsInFlightMax + 1)
            .Select(number =>
                Bytes.Of(new FrameHeader(FrameKind.Request, Normal.Number, Kind.Value, (ulong)number), BitConverter.GetBytes(number)))]);

        Frame refusal = await peer.ReceiveAsync();
        (refusal.Header.Kind, refusal.Header.Code).ShouldBe((FrameKind.Refusal, PeerErrorCode.Busy.Value));
        handler.Missed.ShouldBe([PeerOptions.PeerRequestsInFlightMax + 1]);
        _gate.SetResult();
    }

    [Fact]
    public async Task SlowReader_OfAnswers_IsServedWithinTheBounds()
    {
        const int Requests = 2_000;
        byte[] payload = new byte[50_000];
        int called = 0;
        int most = 0;
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestNode node = TestNode.OnSockets(TestNode.Options(3) with { SendQueueBytes = 200_000 });
        node.Services.OnRequest(Normal, Kind, Request((request, _) =>
        {
            most = Math.Max(most, node.Network.Counts.Payloads); // One channel: one call at a time.
            if (++called == 200)
            {
                started.SetResult();
            }

            return ValueTask.FromResult(PeerReply.Answer(request.Payload));
        }));
        node.Network.Start();
        using RawPeer peer = await RawPeer.WelcomedAsync(node);
        Task sending = peer.SendAsync(
        [
            .. Enumerable.Range(1, Requests)
            .Select(number => Bytes.Of(new FrameHeader(FrameKind.Request, Normal.Number, Kind.Value, (ulong)number), payload)),
        ]);

        // Only now it begins to read: until then answers pile up, and with them requests.
        await started.Task.Soon();
        HashSet<ulong> ended = [];
        while (ended.Count < Requests)
        {
            Frame frame = await peer.ReceiveAsync();
            (frame.Header.Kind == FrameKind.Answer || frame.Header.Code == PeerErrorCode.Busy.Value).ShouldBeTrue();
            ended.Add(frame.Header.Correlation).ShouldBeTrue();
        }

        await sending.Soon();
        most.ShouldBeInRange(1, (CallTable.RequestBytesHandledMax / payload.Length) + 2);
    }

    [Fact]
    public async Task Request_ItsHandlerHasNoRoomAndTheConnectionEnds_IsNeverHandled()
    {
        FullHandler handler = new();
        await using TestNode node = TestNode.OnSockets(TestNode.Options(3));
        node.Services.OnRequest(Normal, Kind, handler);
        node.Network.Start();
        using (RawPeer peer = await RawPeer.WelcomedAsync(node))
        {
            await peer.SendAsync(
            [
                .. Enumerable.Range(1, 3)
                .Select(number => Bytes.Of(new FrameHeader(FrameKind.Request, Normal.Number, Kind.Value, (ulong)number), new byte[1])),
            ]);
            await handler.Asked.Task.Soon();
        }

        await node.EmptyAsync();
        handler.Handled.ShouldBe(0);
    }

    /// <summary>Never has room.</summary>
    private sealed class FullHandler : IPeerRequestHandler
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Handled { get; private set; }

        public ValueTask WaitForRoomAsync(CancellationToken cancellationToken)
        {
            Asked.TrySetResult();
            return new ValueTask(new TaskCompletionSource().Task.WaitAsync(cancellationToken));
        }

        public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
        {
            Handled++;
            return ValueTask.FromResult(PeerReply.Answer(default));
        }
    }

    /// <summary>Answers nothing before the gate opens, and notes what it did not get.</summary>
    private sealed class ShutHandler(Task gate) : IPeerRequestHandler
    {
        public List<int> Missed { get; } = [];

        public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
        {
            await gate;
            return PeerReply.Answer(default);
        }

        public void NotTaken(PeerMessage request) => Missed.Add(BitConverter.ToInt32(request.Payload.Span));
    }
}
