using System.IO.Pipelines;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Memory;
using Walrus.Broker.Network;
using Walrus.Broker.Security;
using Walrus.Broker.Telemetry;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// The write loop of a native connection. It awaits requests in order and writes many responses per flush. After a disconnect it still
/// awaits the remaining requests, so that none is left unobserved.
/// </summary>
internal sealed class ReplyWriter(PipeWriter output, RequestWindow window, ConnectionServices services, ClientSession session)
{
    // The writer flushes once this many bytes are buffered, so that sending overlaps with encoding.
    private const int FlushBytes = 32 * 1024;

    private bool _isBroken;
    private long _flushingSince = IFrameIdleTarget.NotInFrame;

    // Consecutive responses with the same command and outcome are counted together, which saves a tagged metric lookup for each.
    private (RequestKind Kind, ReplyOutcome Outcome) _alike;
    private int _uncounted;

    /// <summary>When the current flush began, or <see cref="IFrameIdleTarget.NotInFrame"/>.</summary>
    public long FlushingSince => Volatile.Read(ref _flushingSince);

    /// <summary>The first unexpected exception from a handler. The connection must close, because a response is missing.</summary>
    public Exception? Defect { get; private set; }

    /// <summary>Called after an unexpected exception, to stop the read loop.</summary>
    public Action? OnDefect { get; init; }

    /// <summary>Stops waiting for a client that does not read, and drops the unsent responses. Thread-safe.</summary>
    public void Abandon() => output.CancelPendingFlush();

    /// <summary>Writes responses until the read loop has ended and no in-flight request remains.</summary>
    public async Task RunAsync()
    {
        // The awaits are inline because a separate async method would allocate for each response.
        while (!window.IsDrained)
        {
            while (window.TryTake(out PendingReply pending))
            {
                if (!pending.Reply.IsCompleted && HasUnsent)
                {
                    // Flush the earlier responses instead of holding them for this one. Yield first: requests that shared a journal flush
                    // complete one after another on this thread, and their responses should be sent together.
                    await Task.Yield();
                    await (pending.Reply.IsCompleted ? default : FlushAsync());
                }

                int replyBytes = 0;
                try
                {
                    replyBytes = Write(pending, await pending.Reply);
                }
                catch (Exception defect)
                {
                    Break(defect);
                }

                using MemoryLease? unsent = output.UnflushedBytes >= FlushBytes
                    ? services.Flow.Memory.Responses.Charge(output.UnflushedBytes)
                    : null;
                pending.Lease?.Dispose();
                window.Retire(pending, replyBytes);
                if (unsent is not null)
                {
                    await FlushAsync();
                }
            }

            await FlushAsync();
            if (!window.IsDrained)
            {
                await window.Added.WaitAsync();
            }
        }
    }

    private bool HasUnsent => !_isBroken && output.UnflushedBytes > 0;

    /// <summary>Writes a response and returns the bytes of memory that it held.</summary>
    private int Write(in PendingReply pending, in Reply reply)
    {
        if (_alike != (pending.RequestCost.Kind, reply.Outcome))
        {
            CountResponses();
            _alike = (pending.RequestCost.Kind, reply.Outcome);
        }

        _uncounted++;
        services.Probe.Took(pending.RequestCost.Kind, services.Time.GetElapsedTime(pending.StartedAt));
        if (!_isBroken)
        {
            long before = output.UnflushedBytes;
            reply.WriteTo(output);
            if (pending.RequestCost.ReadsRecords)
            {
                _ = services.Flow.Quotas.Record(session, QuotaKind.Fetch, output.UnflushedBytes - before);
            }
        }

        return reply.Bytes;
    }

    /// <summary>Stops writing. Responses are matched by order, so none may follow a missing one.</summary>
    private void Break(Exception defect)
    {
        _isBroken = true;
        Defect ??= defect;
        OnDefect?.Invoke();
    }

    private void CountResponses()
    {
        if (_uncounted > 0)
        {
            services.Probe.Answered(_alike.Kind, _alike.Outcome, _uncounted);
            _uncounted = 0;
        }
    }

    private async ValueTask FlushAsync()
    {
        CountResponses();
        if (!HasUnsent)
        {
            return;
        }

        long bytes = output.UnflushedBytes;
        Volatile.Write(ref _flushingSince, services.Time.GetTimestamp());
        try
        {
            FlushResult flushed = await output.FlushAsync();
            services.Probe.BytesSent(bytes);
            _isBroken = flushed.IsCompleted || flushed.IsCanceled;
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client reset the connection.
            _isBroken = true;
        }

        Volatile.Write(ref _flushingSince, IFrameIdleTarget.NotInFrame);
    }
}
