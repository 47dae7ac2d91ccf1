using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Network;
using Walrus.Broker.Security;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// The read loop of a native connection. It parses frames, admits them to the window in order and dispatches them. It stops reading while
/// the window is full, which applies back pressure to a client that does not read its responses.
/// </summary>
internal sealed class RequestReader(
    PipeReader input,
    RequestWindow window,
    ConnectionServices services,
    ClientSession session,
    Action? onHalfFrame,
    CancellationToken left) : IFrameIdleTarget
{
    private readonly FrameReader _frames = new(FrameLimits.DroppedFrameBytesMax);
    private readonly NativeFlowControl _flow = new(services.Flow, session, window, services.Time);
    private long _midFrameSince = IFrameIdleTarget.NotInFrame;
    private long _bytesRetained;
    private volatile bool _isStopping;
    private volatile bool _isIdleExpired;

    /// <summary>True if <see cref="RunAsync"/> ended because the client stalled in the middle of a frame.</summary>
    public bool IsIdleExpired => _isIdleExpired;

    public long MidFrameSince => _flow.ContendedSince ?? Volatile.Read(ref _midFrameSince);

    /// <summary>
    /// Reads requests until the client disconnects, a framing error is fatal, or <see cref="Stop"/> is called. On exit, always tells the
    /// write loop that no more requests will follow.
    /// </summary>
    public async Task RunAsync()
    {
        // The awaits are inline because a separate async method would allocate for each read.
        try
        {
            bool keepsReading = true;
            while (keepsReading)
            {
                Volatile.Write(ref _midFrameSince, _frames.IsMidFrame ? services.Time.GetTimestamp() : IFrameIdleTarget.NotInFrame);
                ValueTask<ReadResult> reading = input.ReadAsync();
                if (_frames.IsMidFrame && !reading.IsCompleted)
                {
                    onHalfFrame?.Invoke();
                }

                ReadResult read = await reading;
                Volatile.Write(ref _midFrameSince, IFrameIdleTarget.NotInFrame);
                long received = read.Buffer.Length - _bytesRetained;
                services.Probe.BytesReceived(received);
                keepsReading = await ConsumeAsync(read.Buffer);
                keepsReading &= !IsAtEnd(read);
                if (keepsReading && _bytesRetained > 0)
                {
                    await _flow.AdmitFrameAsync(_bytesRetained + _frames.BytesMissing);
                }
            }
        }
        finally
        {
            _flow.TakeFrame()?.Dispose();
            window.Complete();
        }
    }

    /// <summary>Stops reading. Frames that have fully arrived are still served. Thread-safe.</summary>
    public void Stop()
    {
        _isStopping = true;
        _flow.Stop();
        input.CancelPendingRead();
    }

    public void CloseIdle()
    {
        _isIdleExpired = true;
        input.CancelPendingRead();
    }

    /// <summary>Whether the read loop should end after this read.</summary>
    private bool IsAtEnd(in ReadResult read)
    {
        if (_isIdleExpired && _frames.IsMidFrame)
        {
            services.Probe.IdleFrame();
            return true;
        }

        _isIdleExpired = false; // The rest of the frame came at the last moment.
        return read.IsCompleted || _isStopping;
    }

    /// <summary>Dispatches every complete frame in the buffer and advances the pipe. Returns false after a fatal framing error.</summary>
    private async ValueTask<bool> ConsumeAsync(ReadOnlySequence<byte> buffer)
    {
        bool keepsReading = true;
        FrameReadStatus status;
        while ((status = _frames.TryRead(ref buffer, LimitOfNextFrame(buffer), out ReadOnlySequence<byte> body)) != FrameReadStatus.NeedMore
            && keepsReading)
        {
            keepsReading = status != FrameReadStatus.Fatal;
            Request request = Parse(status, body);
            RequestCost cost = new(request.Kind, request.Topic, (int)body.Length);
            MemoryLease? lease = _flow.TakeFrame();
            while (!window.TryAdmit(cost))
            {
                window.Added.Raise();
                await window.Progress.WaitAsync();
            }

            lease = await _flow.AdmitAsync(cost, lease, ReadBytesMin(cost));
            if (cost.Effect == Effect.Append)
            {
                await WaitForRoomAsync();
            }

            long startedAt = services.Time.GetTimestamp();
            ValueTask<Reply> reply = request.Kind == RequestKind.Auth ? await LogInAsync(request) : Start(request, cost, lease);
            bool isLongPoll = !reply.IsCompleted && request.Group?.Wait > TimeSpan.Zero;
            window.Add(isLongPoll && lease is not null ? _flow.ReleaseIfIdleAsync(reply, lease) : reply, cost, startedAt, lease);
            if (request.Kind is RequestKind.Take or RequestKind.Receive)
            {
                window.Added.Raise(); // Wake the write loop now, because the next request may block this thread with a large read.
            }
        }

        _bytesRetained = buffer.Length;
        input.AdvanceTo(buffer.Start, buffer.End);
        window.Added.Raise();
        return keepsReading;
    }

    /// <summary>Waits for the node-wide append limit. Wakes the write loop first, so that earlier responses are not delayed.</summary>
    private ValueTask WaitForRoomAsync()
    {
        ValueTask room = services.WaitForCapacity();
        if (!room.IsCompleted)
        {
            window.Added.Raise();
        }

        return room;
    }

    private int LimitOfNextFrame(in ReadOnlySequence<byte> buffer)
    {
        // After an oversized frame was rejected, the buffer starts with the rest of that frame, not with a length prefix.
        bool isSmall = _frames.RefusedLength == 0
            && BinaryPrimitives.TryReadUInt32LittleEndian(buffer.FirstSpan, out uint length) && length <= services.FrameBytesMax;
        return services.Commands.RequestBytesMax(
            session, isSmall || buffer.IsEmpty ? services.FrameBytesMax : services.MessageSizes.OfAnyTopic());
    }

    private Request Parse(FrameReadStatus status, in ReadOnlySequence<byte> body)
    {
        if (status == FrameReadStatus.Frame)
        {
            Request request = RequestParser.Parse(body, services.Names);
            return body.Length <= services.FrameBytesMax ? request : CheckLargeRequest(request, (uint)body.Length);
        }

        services.Probe.InvalidFrame();
        string error = _frames.RefusedLength == 0 ? ErrorTexts.InvalidFrameLength
            : _frames.RefusedLength <= services.MessageSizes.OfAnyTopic() ? AccessErrors.LogIn // Only the pre-login limit was exceeded.
            : ErrorTexts.FrameTooLong(_frames.RefusedLength, services.FrameBytesMax);
        return new Request { Kind = RequestKind.Invalid, Error = error };
    }

    private Request CheckLargeRequest(in Request request, uint length)
    {
        bool isAppend = request.Kind is RequestKind.Put or RequestKind.Produce or RequestKind.Append or RequestKind.AppendAt;
        int limit = isAppend ? services.MessageSizes.Of(request.Topic) : services.FrameBytesMax;
        return length <= limit ? request : new Request { Kind = RequestKind.Invalid, Error = ErrorTexts.FrameTooLong(length, limit) };
    }

    /// <summary>Completes a login step before the next frame is read, because it decides that frame's size limit.</summary>
    private async ValueTask<ValueTask<Reply>> LogInAsync(Request request)
    {
        Task<Reply> reply = Start(request).AsTask();
        await ((Task)reply).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return new ValueTask<Reply>(reply);
    }

    /// <summary>
    /// A read of a topic that allows larger records than a frame reserves one such record. A group's long poll does not, because it is
    /// usually idle. <see cref="Walrus.Cluster.LargeReads"/> limits its large records instead.
    /// </summary>
    private int ReadBytesMin(in RequestCost cost)
    {
        int bytes = cost.Kind is RequestKind.Get or RequestKind.Fetch or RequestKind.Read ? services.MessageSizes.Of(cost.Topic) : 0;
        return bytes > services.FrameBytesMax ? bytes : 0;
    }

    private ValueTask<Reply> Start(in Request request, in RequestCost cost, MemoryLease? lease) =>
        cost.IsLargeQuery ? StartQuery(request, lease!) : Start(request);

    private ValueTask<Reply> StartQuery(Request request, MemoryLease lease) => _flow.QueryAsync(() => Start(request), lease);

    /// <summary>Converts a synchronous handler exception to a failed task, so that earlier requests still get their responses.</summary>
    private ValueTask<Reply> Start(in Request request)
    {
        try
        {
            return services.Commands.DispatchAsync(session, request, left);
        }
        catch (Exception defect)
        {
            return ValueTask.FromException<Reply>(defect);
        }
    }
}
