using System.Buffers;
using System.IO.Pipelines;

namespace Walrus.Peers;

/// <summary>
/// An established peer connection: a read loop that passes frames to the subclass, a write loop and an idle timeout. Failures are reported
/// as a <see cref="LinkEndReason"/>, never thrown. The owner closes the transport after <see cref="RunAsync"/>.
/// </summary>
internal abstract class FrameConnection(IDuplexPipe transport, PeerIdentity peer, PeerLane lane, PeerContext context) : IDisposable
{
    /// <summary>Maximum queued frames per peer connection.</summary>
    public const int SendQueueFramesMax = 16_384;

    /// <summary>Bytes between socket flushes. Large frames are split so that send progress can be tracked.</summary>
    public const int FlushBytes = 256 * 1024;

    /// <summary>
    /// The frame size limit for guests (joining nodes without an ID). They are not authenticated, so they must not be able to make this
    /// node buffer a full-size frame.
    /// </summary>
    private const int GuestFrameBytesMax = 16 * 1024;

    private readonly int _frameBytesMax = Math.Min(context.Options.FrameBytesMax, peer.Node.IsNone ? GuestFrameBytesMax : int.MaxValue);
    private readonly Liveness _liveness = Liveness.Of(context.Options, lane);
    private readonly CancellationTokenSource _closed = new();
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _waitingSince = Liveness.NotWaiting;
    private long _sentAt = context.Time.GetTimestamp();
    private long _excusedAt = long.MinValue; // The time of the last send, moved forward by process pauses. Used only by Sweep.
    private int _reason;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isMidFrame;

    public PeerIdentity Peer => peer;

    public PeerLane Lane => lane;

    /// <summary>The cluster secret that both sides proved in the handshake, or null.</summary>
    public ClusterSecret? Secret { get; init; }

    public SendQueue Queue { get; } = new(SendQueueFramesMax, context.Options.SendQueueBytes);

    /// <summary>Cancelled once the connection ends.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>Completes once the connection ends.</summary>
    public Task Ended => _ended.Task;

    /// <summary>True if this node opened the connection. Only the side that opened a connection sends requests on it.</summary>
    public virtual bool IsOutbound => false;

    /// <summary>The close reason, or None while the connection is open.</summary>
    public LinkEndReason Reason => (LinkEndReason)Volatile.Read(ref _reason);

    /// <summary>The number of queued frames that were not fully sent when the connection closed.</summary>
    public int FramesLost { get; private set; }

    /// <summary>The unexpected exception that closed the connection, or null.</summary>
    public Exception? Defect { get; private set; }

    protected PeerContext Context => context;

    /// <summary>
    /// Runs the read and write loops, and returns the close reason. Ends when either side closes the connection, or when the send queue is
    /// empty after <see cref="SendQueue.Finish"/>.
    /// </summary>
    public virtual async Task<LinkEndReason> RunAsync()
    {
        Task writing = WriteAsync();
        Close(await GuardAsync(ReadAsync()));
        await writing;
        await _ended.Task; // Another thread may still be inside Close.
        await CompleteAsync(() => transport.Input.CompleteAsync());

        // With TLS, completing the pipe flushes leftover bytes, which could block on a peer that has stopped reading.
        transport.Output.CancelPendingFlush();
        await CompleteAsync(() => transport.Output.CompleteAsync());
        return Reason;
    }

    /// <summary>Closes gracefully: rejects new requests, waits for in-flight requests and flushes the queue.</summary>
    public async Task DrainAsync()
    {
        await EndRequestsAsync();
        Queue.Finish();
        await _written.Task;
    }

    /// <summary>Closes the connection without blocking. Thread-safe; the first reason wins.</summary>
    public void Close(LinkEndReason reason)
    {
        if (Interlocked.CompareExchange(ref _reason, (int)reason, (int)LinkEndReason.None) != (int)LinkEndReason.None)
        {
            return;
        }

        FramesLost = Queue.Close();
        _ = _closed.CancelAsync(); // Asynchronous, so that handlers' callbacks cannot block or throw here.
        transport.Input.CancelPendingRead();
        transport.Output.CancelPendingFlush();
        _ended.TrySetResult();
    }

    /// <summary>Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose()
    {
        context.Live.Remove(this);
        _closed.Dispose();
    }

    /// <summary>
    /// Sends a keep-alive ping if one is due, or closes the connection if it has timed out. Returns the timestamp at which the idle timeout
    /// next expires.
    /// </summary>
    public virtual long Sweep(long now)
    {
        switch (_liveness.Judge(Volatile.Read(ref _waitingSince), Volatile.Read(ref _sentAt), now, context.Time))
        {
            case LivenessAction.GiveUp:
                Close(_isMidFrame ? LinkEndReason.HalfFrame : LinkEndReason.Silent);
                break;
            case LivenessAction.Ping when IsStuck(now):
                Close(LinkEndReason.NotReading);
                break;
            case LivenessAction.Ping when Queue.Frames == 0: // Queued frames already act as a keep-alive.
                Queue.TryAdd(new FrameHeader(FrameKind.Ping), PeerPayload.Empty);
                break;
        }

        return Reason == LinkEndReason.None ? _liveness.Deadline(Volatile.Read(ref _waitingSince), context.Time) : long.MaxValue;
    }

    /// <summary>Extends the timeouts by the length of a local process pause, during which the peer's data could not be read.</summary>
    public void Excuse(TimeSpan pause)
    {
        // Extend the write timeout instead of resetting it. Otherwise frequent pauses would hide a peer that never reads.
        long sent = Liveness.After(Math.Max(Volatile.Read(ref _sentAt), _excusedAt), pause, context.Time);
        _excusedAt = Math.Min(sent, context.Time.GetTimestamp());
        long since = Volatile.Read(ref _waitingSince);
        if (since != Liveness.NotWaiting)
        {
            // If the read loop has changed the timestamp meanwhile, data has arrived and the idle timeout needs no extension.
            Interlocked.CompareExchange(ref _waitingSince, Liveness.After(since, pause, context.Time), since);
        }
    }

    /// <summary>
    /// Handles a frame. Reading pauses, and the payload stays valid, until the task completes. Any result but
    /// <see cref="LinkEndReason.None"/> closes the connection.
    /// </summary>
    protected abstract ValueTask<LinkEndReason> TakeAsync(Frame frame);

    /// <summary>Rejects new requests and waits for in-flight requests.</summary>
    protected abstract Task EndRequestsAsync();

    /// <summary>Finishes handling the received frames after the peer closed gracefully.</summary>
    protected virtual ValueTask FinishTakenAsync() => ValueTask.CompletedTask;

    /// <summary>True if writes have been blocked for too long. Detects a peer that still sends pings but has stopped reading.</summary>
    private bool IsStuck(long now)
    {
        TimeSpan since = context.Time.GetElapsedTime(Math.Max(Volatile.Read(ref _sentAt), _excusedAt), now);
        return since >= PeerOptions.StuckMax && since >= context.Options.IdleTimeout;
    }

    private static async ValueTask CompleteAsync(Func<ValueTask> complete)
    {
        try
        {
            await complete();
        }
        catch (Exception broken)
            when (broken is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // The underlying stream had already failed. The connection's close reason reports that failure.
        }
    }

    private async Task<LinkEndReason> GuardAsync(Task<LinkEndReason> loop)
    {
        try
        {
            return await loop;
        }
        catch (Exception broken) when (broken is IOException or OperationCanceledException or ObjectDisposedException)
        {
            return LinkEndReason.Broken;
        }
        catch (Exception defect)
        {
            Defect ??= defect;
            return LinkEndReason.Defect;
        }
    }

    private async Task<LinkEndReason> ReadAsync()
    {
        PipeReader input = transport.Input;
        while (Reason == LinkEndReason.None)
        {
            Volatile.Write(ref _waitingSince, context.Time.GetTimestamp());
            ReadResult read = await input.ReadAsync(CancellationToken.None);
            Volatile.Write(ref _waitingSince, Liveness.NotWaiting);
            (LinkEndReason end, ReadOnlySequence<byte> rest) = await TakeFramesAsync(read.Buffer);
            if (end != LinkEndReason.None)
            {
                return end;
            }

            _isMidFrame = !rest.IsEmpty;
            input.AdvanceTo(rest.Start, read.Buffer.End);
            if (read.IsCompleted)
            {
                await FinishTakenAsync();
                return LinkEndReason.PeerClosed;
            }
        }

        return Reason;
    }

    private async ValueTask<(LinkEndReason End, ReadOnlySequence<byte> Unread)> TakeFramesAsync(ReadOnlySequence<byte> buffer)
    {
        int frames = 0;
        long bytes = buffer.Length;
        FrameStatus status;
        while ((status = FrameCodec.TryRead(ref buffer, _frameBytesMax, out Frame frame)) == FrameStatus.Frame)
        {
            frames++;
            LinkEndReason end = frame.Header.Kind == FrameKind.Ping ? LinkEndReason.None : await TakeAsync(frame);
            if (end != LinkEndReason.None || Reason != LinkEndReason.None)
            {
                return (end != LinkEndReason.None ? end : Reason, buffer);
            }
        }

        context.Meter.Received(lane, frames, bytes - buffer.Length);
        return (ProtocolViolations.ReasonOf(status), buffer);
    }

    private async Task WriteAsync()
    {
        LinkEndReason end = await GuardAsync(WriteQueuedAsync());
        Close(end == LinkEndReason.Broken ? LinkEndReason.PeerClosed : end); // A failed write is reported as a close by the peer.
        _written.TrySetResult();
    }

    /// <summary>Writes until the queue is closed or drained.</summary>
    private async Task<LinkEndReason> WriteQueuedAsync()
    {
        while (!Queue.IsOver)
        {
            await Queue.Ready.WaitAsync();

            // Yield so that other senders can add frames to this write. The system call dominates the cost of small frames. In a run
            // queue, the other senders of the same event have already run.
            if (!RunQueue.IsRunning)
            {
                await Task.Yield();
            }

            while (Queue.Take() is { } chunk)
            {
                (int frames, int bytes) = (chunk.Frames, chunk.Bytes);
                if (!await SendAsync(chunk))
                {
                    return LinkEndReason.PeerClosed;
                }

                // Count after the frames have left the queue, because queued frames suppress pings.
                context.Meter.Sent(lane, frames, bytes);
            }
        }

        return LinkEndReason.Stopping;
    }

    private async ValueTask<bool> SendAsync(SendChunk chunk)
    {
        try
        {
            for (int sent = 0; sent < chunk.Bytes; sent += FlushBytes)
            {
                ReadOnlyMemory<byte> rest = chunk.Written[sent..];
                FlushResult flushed =
                    await transport.Output.WriteAsync(rest[..Math.Min(rest.Length, FlushBytes)], CancellationToken.None);
                if (flushed.IsCompleted || flushed.IsCanceled)
                {
                    return false;
                }

                Volatile.Write(ref _sentAt, context.Time.GetTimestamp());
            }

            return true;
        }
        finally
        {
            Queue.Release(chunk);
        }
    }
}
