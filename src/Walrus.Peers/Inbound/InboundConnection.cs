namespace Walrus.Peers;

/// <summary>The server side of a peer connection. Dispatches inbound frames to handlers and sends their responses.</summary>
internal sealed class InboundConnection(SecuredTransport transport, Introduction hello, PeerContext context)
    : FrameConnection(transport.Pipes, hello.Identity, hello.Lane, context)
{
    private readonly HandlerInvoker _handlers = new(hello.Identity, transport.Certificate, context);
    private readonly Dictionary<ushort, ChannelInbox> _inboxes = []; // Used only by the read loop and its cleanup.
    private readonly List<Task> _loops = [];
    private readonly CallTable _calls = new();
    private ulong _highest;

    /// <summary>The reason that the client gave for rejecting this node's handshake response, or null.</summary>
    public string? Rejection { get; private set; }

    /// <summary>Runs until the connection has closed and all its handlers have finished.</summary>
    public override async Task<LinkEndReason> RunAsync()
    {
        LinkEndReason reason = await base.RunAsync();
        foreach (ChannelInbox inbox in _inboxes.Values)
        {
            inbox.Close();
        }

        await Task.WhenAll(_loops);
        await _calls.CloseAsync();
        return reason;
    }

    protected override Task EndRequestsAsync() => _calls.CloseAsync();

    protected override ValueTask<LinkEndReason> TakeAsync(Frame frame) => frame.Header.Kind switch
    {
        FrameKind.Message => TakeMessageAsync(frame),
        FrameKind.Request => TakeCallAsync(frame),
        FrameKind.Cancel => new ValueTask<LinkEndReason>(TakeCancel(frame.Header)),
        FrameKind.Reject => new ValueTask<LinkEndReason>(TakeReject(frame)),
        _ => new ValueTask<LinkEndReason>(LinkEndReason.WrongState),
    };

    protected override async ValueTask FinishTakenAsync()
    {
        foreach (ChannelInbox inbox in _inboxes.Values)
        {
            await inbox.EmptyAsync();
        }
    }

    private async ValueTask<LinkEndReason> TakeMessageAsync(Frame frame)
    {
        if (Context.Services.Find(frame.Header, Peer.Node.IsNone) is not { Message: not null } registration)
        {
            Context.Meter.Unhandled();
            return LinkEndReason.None;
        }

        await Inbox(frame.Header.Channel)
            .AddAsync(new InboxItem(frame.Header, registration, Context.Payloads.Copy(frame.Payload), Call: null));
        return LinkEndReason.None;
    }

    private async ValueTask<LinkEndReason> TakeCallAsync(Frame frame)
    {
        FrameHeader header = frame.Header;
        if (header.Correlation <= _highest)
        {
            return LinkEndReason.WrongState; // Correlation IDs must increase.
        }

        _highest = header.Correlation;
        if (Context.Services.Find(header, Peer.Node.IsNone) is not { Request: not null } registration)
        {
            Context.Meter.Unhandled();
            await RejectAsync(
                header,
                PeerErrorCode.UnknownKind,
                $"this node has no handler for the peer request (channel {header.Channel}, type {header.Code})");
            return LinkEndReason.None;
        }

        if (_calls.Rejects((int)frame.Payload.Length) is { } rejection)
        {
            _handlers.TurnAway(frame, registration);
            await RejectAsync(
                header, rejection, rejection == PeerErrorCode.Stopping ? "the node is stopping" : "too many requests are in flight");
            return LinkEndReason.None;
        }

        RunningCall call = new(header, Context.Payloads.Copy(frame.Payload), Closed);
        _calls.Add(call);
        await Inbox(header.Channel).AddAsync(new InboxItem(header, registration, default, call));
        return LinkEndReason.None;
    }

    private LinkEndReason TakeReject(Frame frame)
    {
        Context.Meter.Rejected((HandshakeError)frame.Header.Code, isOurs: false);
        Rejection = $"{(HandshakeError)frame.Header.Code}: {PeerErrorText.Read(frame.Payload)}";
        return LinkEndReason.Rejected;
    }

    private LinkEndReason TakeCancel(in FrameHeader header)
    {
        if (header.Correlation == 0 || header.Correlation > _highest)
        {
            return LinkEndReason.WrongState;
        }

        _calls.Cancel(header.Correlation);
        return LinkEndReason.None;
    }

    private ChannelInbox Inbox(ushort channel)
    {
        if (!_inboxes.TryGetValue(channel, out ChannelInbox? inbox))
        {
            _inboxes[channel] = inbox = new ChannelInbox(HandleAsync, Drop);

            // Closing the connection must unblock the read loop if it is waiting for space in this channel's queue.
            Closed.UnsafeRegister(static state => ((ChannelInbox)state!).Close(), inbox);
            _loops.Add(inbox.RunAsync());
        }

        return inbox;
    }

    private ValueTask HandleAsync(InboxItem item) => item.Call is { } call ? StartAsync(item, call) : _handlers.TakeAsync(item, Closed);

    private async ValueTask StartAsync(InboxItem item, RunningCall call)
    {
        if (await _handlers.WaitForRoomAsync(item, Closed))
        {
            _ = RunAsync(call, item.Registration); // Tracked by _calls and awaited on close. Never throws.
        }
        else
        {
            Drop(item);
        }
    }

    private async Task RunAsync(RunningCall call, Registration registration)
    {
        PeerReply reply = await _handlers.AnswerAsync(call, registration);
        FrameHeader header = new(
            reply.Rejection is null ? FrameKind.Answer : FrameKind.Refusal,
            Code: reply.Rejection?.Value ?? 0,
            Correlation: call.Header.Correlation);
        try
        {
            PeerPayload payload = reply.Rejection is null ? reply.Payload : PeerErrorText.Write(reply.Text);
            if (await Queue.AddAsync(header, payload, Closed) == SendOutcome.QueueFull)
            {
                // Exceed the queue's limit, because a response must not be dropped. The limit on requests in flight bounds the excess.
                Queue.TryAdd(header, payload, isForced: true);
            }
        }
        catch (OperationCanceledException)
        {
            // The connection closed before the response was queued. The client reports the request's outcome as unknown.
        }
        finally
        {
            reply.Owner?.Dispose();
            _calls.Remove(call);
        }
    }

    private void Drop(InboxItem item)
    {
        item.Payload.Return();
        if (item.Call is { } call)
        {
            _calls.Remove(call);
        }
    }

    private async ValueTask RejectAsync(FrameHeader header, PeerErrorCode code, string text)
    {
        try
        {
            await Queue.AddAsync(
                new FrameHeader(FrameKind.Refusal, Code: code.Value, Correlation: header.Correlation), PeerErrorText.Write(text), Closed);
        }
        catch (OperationCanceledException)
        {
            // The connection closed, so the rejection cannot be sent.
        }
    }
}
