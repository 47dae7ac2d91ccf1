using System.Buffers;
using System.IO.Pipelines;

namespace Walrus.Peers;

/// <summary>
/// One connection after its handshake: a loop that reads frames and gives them to the side that derives from this, a loop that writes what is queued, and the
/// watch over silence. Knows pipes only. Whatever comes, it ends with a reason and never with an exception.
/// </summary>
/// <param name="transport">Its owner closes what is behind it after <see cref="RunAsync"/>.</param>
/// <param name="peer">The other side; of a guest, the node is none.</param>
/// <param name="lane">What it is for.</param>
/// <param name="context">What it shares with the others.</param>
internal abstract class FrameConnection(IDuplexPipe transport, PeerIdentity peer, PeerLane lane, PeerContext context) : IDisposable
{
    /// <summary>Guests are not authenticated, so they cannot make this node buffer a full-size frame.</summary>
    private const int GuestFrameBytesMax = 16 * 1024;

    private readonly int _frameBytesMax = Math.Min(context.Options.FrameBytesMax, peer.Node.IsNone ? GuestFrameBytesMax : int.MaxValue);
    private readonly Liveness _liveness = Liveness.Of(context.Options, lane);
    private readonly CancellationTokenSource _closed = new();
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _waitingSince = Liveness.NotWaiting;
    private long _sentAt = context.Time.GetTimestamp();
    private long _excusedAt = long.MinValue; // As _sentAt, later by the pauses since then. Only the sweep uses it.
    private int _reason;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isMidFrame;

    public PeerIdentity Peer => peer;

    public PeerLane Lane => lane;

    /// <summary>True if both sides proved the cluster secret in the handshake.</summary>
    public bool IsAuthenticated { get; init; }

    /// <summary>What is to be sent.</summary>
    public SendQueue Queue { get; } = new(Limits.PeerSendQueueFramesMax, context.Options.SendQueueBytes);

    /// <summary>Cancelled once the connection ends.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>Why it ended; none while it runs.</summary>
    public LinkEndReason Reason => (LinkEndReason)Volatile.Read(ref _reason);

    /// <summary>After the end: frames that were queued and not wholly handed to the network.</summary>
    public int FramesLost { get; private set; }

    /// <summary>After an end by <see cref="LinkEndReason.Defect"/>: the exception.</summary>
    public Exception? Defect { get; private set; }

    protected PeerContext Context => context;

    /// <summary>Reads and writes until <see cref="Close"/>, the other side's end, or <see cref="SendQueue.Finish"/> and an empty queue.</summary>
    public virtual async Task<LinkEndReason> RunAsync()
    {
        Task writing = WriteAsync();
        Close(await GuardAsync(ReadAsync()));
        await writing;
        await _ended.Task; // The thread that closed it may still be finishing.
        await CompleteAsync(() => transport.Input.CompleteAsync());

        // Over TLS completing writes what a cut flush left behind, to a peer that may read no more: that write is cut, too. After an orderly end nothing is
        // left.
        transport.Output.CancelPendingFlush();
        await CompleteAsync(() => transport.Output.CompleteAsync());
        return Reason;
    }

    /// <summary>
    /// Takes no more requests, and lets the connection end when those in flight are answered and everything queued was handed to the network.
    /// </summary>
    public async Task DrainAsync()
    {
        await EndRequestsAsync();
        Queue.Finish();
        await _written.Task;
    }

    /// <summary>Ends the connection; the first reason stands. From any thread, does not block.</summary>
    public void Close(LinkEndReason reason)
    {
        if (Interlocked.CompareExchange(ref _reason, (int)reason, (int)LinkEndReason.None) != (int)LinkEndReason.None)
        {
            return;
        }

        FramesLost = Queue.Close();
        _ = _closed.CancelAsync(); // Handlers hang on this token; their callbacks run elsewhere, and what they throw is theirs.
        transport.Input.CancelPendingRead();
        transport.Output.CancelPendingFlush();
        _ended.TrySetResult();
    }

    /// <summary>After <see cref="RunAsync"/>, when it is no longer in use.</summary>
    public void Dispose()
    {
        context.Live.Remove(this);
        _closed.Dispose();
    }

    /// <summary>Looks at the clock. Returns when the other side is to be given up if nothing comes.</summary>
    public virtual long Sweep(long now)
    {
        switch (_liveness.Judge(Volatile.Read(ref _waitingSince), Volatile.Read(ref _sentAt), now, context.Time))
        {
            case LivenessDuty.GiveUp:
                Close(_isMidFrame ? LinkEndReason.HalfFrame : LinkEndReason.Silent);
                break;
            case LivenessDuty.Ping when IsStuck(now):
                Close(LinkEndReason.NotReading);
                break;
            case LivenessDuty.Ping when Queue.Frames == 0: // What waits there will say it as well.
                Queue.TryAdd(new FrameHeader(FrameKind.Ping), PeerPayload.Empty);
                break;
        }

        return Reason == LinkEndReason.None ? _liveness.Deadline(Volatile.Read(ref _waitingSince), context.Time) : long.MaxValue;
    }

    /// <summary>
    /// This process stood still for so long: what the other side said meanwhile may not have been read yet, so that time does not count as its silence.
    /// </summary>
    public void Excuse(TimeSpan pause)
    {
        // Nor did this side try to send. Only the pause itself is excused: on a busy node the next one comes before a peer that reads nothing could be given
        // up.
        long sent = Liveness.After(Math.Max(Volatile.Read(ref _sentAt), _excusedAt), pause, context.Time);
        _excusedAt = Math.Min(sent, context.Time.GetTimestamp());
        long since = Volatile.Read(ref _waitingSince);
        if (since != Liveness.NotWaiting)
        {
            // When the reader came first, it has heard something, and there is nothing to excuse.
            Interlocked.CompareExchange(ref _waitingSince, Liveness.After(since, pause, context.Time), since);
        }
    }

    /// <summary>
    /// Takes a frame; its payload is valid until the task completes. While the task runs nothing is read. Other than
    /// <see cref="LinkEndReason.None"/>: the connection ends for that reason.
    /// </summary>
    protected abstract ValueTask<LinkEndReason> TakeAsync(Frame frame);

    /// <summary>Takes no more requests; completes when none is in flight.</summary>
    protected abstract Task EndRequestsAsync();

    /// <summary>The other side has closed in good order: finishes what came before that. Cut short by the connection's end.</summary>
    protected virtual ValueTask FinishTakenAsync() => ValueTask.CompletedTask;

    /// <summary>
    /// A ping at least was to be sent meanwhile: when nothing was, the other side takes nothing, though it may go on saying that it is alive.
    /// </summary>
    private bool IsStuck(long now)
    {
        TimeSpan since = context.Time.GetElapsedTime(Math.Max(Volatile.Read(ref _sentAt), _excusedAt), now);
        return since >= Limits.PeerStuckMax && since >= context.Options.IdleTimeout;
    }

    private static async ValueTask CompleteAsync(Func<ValueTask> complete)
    {
        try
        {
            await complete();
        }
        catch (Exception broken) when (broken is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // A stream below the pipe was broken already; that is what the reason says.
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
        Close(end == LinkEndReason.Broken ? LinkEndReason.PeerClosed : end); // The reader may know better, but nothing can be said any more.
        _written.TrySetResult();
    }

    /// <summary>Ends when the queue is over; what it was closed for stands in <see cref="Reason"/>.</summary>
    private async Task<LinkEndReason> WriteQueuedAsync()
    {
        while (!Queue.IsOver)
        {
            await Queue.Ready.WaitAsync();

            // Work that is ready to run goes first, so that its frames leave with this one: a send costs more than all else that a small frame does.
            await Task.Yield();
            while (Queue.Take() is { } chunk)
            {
                (int frames, int bytes) = (chunk.Frames, chunk.Bytes);
                if (!await SendAsync(chunk))
                {
                    return LinkEndReason.PeerClosed;
                }

                context.Meter.Sent(lane, frames, bytes); // Only now: a frame that counts as sent is out of the queue, and holds back no ping.
            }
        }

        return LinkEndReason.Stopping;
    }

    private async ValueTask<bool> SendAsync(SendChunk chunk)
    {
        try
        {
            for (int sent = 0; sent < chunk.Bytes; sent += Limits.PeerFlushBytes)
            {
                ReadOnlyMemory<byte> rest = chunk.Written[sent..];
                FlushResult flushed = await transport.Output.WriteAsync(rest[..Math.Min(rest.Length, Limits.PeerFlushBytes)], CancellationToken.None);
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
