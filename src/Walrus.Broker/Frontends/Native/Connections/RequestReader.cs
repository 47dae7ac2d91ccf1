using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Memory;
using Walrus.Broker.Network;
using Walrus.Broker.Security;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// The reading loop of a connection: cuts frames, admits them to the window in order and starts them. It waits where the window has no
/// room, and so stops reading from a client that does not read its answers. A frame that waits stays in the pipe and costs nothing more.
/// </summary>
internal sealed class RequestReader(PipeReader input, RequestWindow window, ConnectionServices services, ClientSession session, Action? onHalfFrame, CancellationToken left) : IFrameIdleTarget
{
    private readonly FrameReader _frames = new(Limits.DroppedFrameBytesMax);
    private readonly NativeFlowControl _flow = new(services.Flow, session, window, services.Time);
    private long _midFrameSince = IFrameIdleTarget.NotInFrame;
    private long _bytesKept;
    private volatile bool _isStopping;
    private volatile bool _isIdleExpired;

    /// <summary>After <see cref="RunAsync"/>: true when it ended because the peer stood still in the middle of a frame.</summary>
    public bool IsIdleExpired => _isIdleExpired;

    public long MidFrameSince => _flow.ContendedSince ?? Volatile.Read(ref _midFrameSince);

    /// <summary>Reads until the peer closes, the stream cannot be followed any more, or <see cref="Stop"/>. Completes the window in any case.</summary>
    public async Task RunAsync()
    {
        // The waiting is done here and not in a method of its own, which would be an object for each time that it waits.
        try
        {
            bool goesOn = true;
            while (goesOn)
            {
                Volatile.Write(ref _midFrameSince, _frames.IsMidFrame ? services.Time.GetTimestamp() : IFrameIdleTarget.NotInFrame);
                ValueTask<ReadResult> reading = input.ReadAsync();
                if (_frames.IsMidFrame && !reading.IsCompleted)
                {
                    onHalfFrame?.Invoke();
                }

                ReadResult read = await reading;
                Volatile.Write(ref _midFrameSince, IFrameIdleTarget.NotInFrame);
                long received = read.Buffer.Length - _bytesKept;
                services.Probe.BytesReceived(received);
                goesOn = await ConsumeAsync(read.Buffer);
                goesOn &= !IsAtEnd(read);
                if (goesOn && _bytesKept > 0)
                {
                    await _flow.AdmitFrameAsync(_bytesKept + _frames.BytesMissing);
                }
            }
        }
        finally
        {
            _flow.TakeFrame()?.Dispose();
            window.Complete();
        }
    }

    /// <summary>Frames that have arrived whole are still served; nothing is read any more. From any thread.</summary>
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

    /// <summary>Whether nothing more is to be read, after what has come was served.</summary>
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

    /// <summary>Serves every whole frame in the buffer and gives the memory back to the pipe. False when the stream cannot be followed.</summary>
    private async ValueTask<bool> ConsumeAsync(ReadOnlySequence<byte> buffer)
    {
        bool goesOn = true;
        FrameReadStatus status;
        while ((status = _frames.TryRead(ref buffer, LimitOfNextFrame(buffer), out ReadOnlySequence<byte> body)) != FrameReadStatus.NeedMore && goesOn)
        {
            goesOn = status != FrameReadStatus.Fatal;
            Request request = Parse(status, body);
            RequestCost demand = new(request.Kind, request.Topic, (int)body.Length);
            MemoryLease? lease = _flow.TakeFrame();
            while (!window.TryAdmit(demand))
            {
                window.Added.Raise();
                await window.Progress.WaitAsync();
            }

            lease = await _flow.AdmitAsync(demand, lease);
            if (demand.Effect == Effect.Append)
            {
                await WaitForRoomAsync();
            }

            long startedAt = services.Time.GetTimestamp();
            ValueTask<Reply> reply = request.Kind == RequestKind.Auth ? await LogInAsync(request) : Start(request);
            bool isLongPoll = !reply.IsCompleted && request.Group?.Wait > TimeSpan.Zero;
            window.Add(isLongPoll && lease is not null ? _flow.ReleaseIfIdleAsync(reply, lease) : reply, demand, startedAt, lease);
            if (request.Kind is RequestKind.Take or RequestKind.Receive)
            {
                window.Added.Raise(); // The next one reads half a megabyte on this thread: meanwhile this one's answer can leave on another.
            }
        }

        _bytesKept = buffer.Length;
        input.AdvanceTo(buffer.Start, buffer.End);
        window.Added.Raise();
        return goesOn;
    }

    /// <summary>Appends of all connections together are bounded too, by the engine. What is started already must not wait for it.</summary>
    private ValueTask WaitForRoomAsync()
    {
        ValueTask room = services.AppendRoom();
        if (!room.IsCompleted)
        {
            window.Added.Raise();
        }

        return room;
    }

    private int LimitOfNextFrame(in ReadOnlySequence<byte> buffer)
    {
        // After a rejected frame the buffer starts with bytes that are still to be dropped, not with a length.
        bool isSmall = _frames.RefusedLength == 0
            && BinaryPrimitives.TryReadUInt32LittleEndian(buffer.FirstSpan, out uint length) && length <= services.FrameBytesMax;
        return services.Commands.RequestBytesMax(session, isSmall || buffer.IsEmpty ? services.FrameBytesMax : services.MessageSizes.OfAnyTopic());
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
        bool isAppend = request.Kind is RequestKind.Put or RequestKind.Produce or RequestKind.Append;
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

    /// <summary>A defect in a handler ends up with the responder, like one that comes later: the requests before it are still answered.</summary>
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
