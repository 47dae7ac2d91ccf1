using System.IO.Pipelines;
using Walrus.Broker.Frontends.Native.Commands;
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

    // Consecutive responses with the same command and outcome are added to the request metric in one call, which saves tag lookups.
    private (RequestKind Kind, ReplyOutcome Outcome) _alike;
    private int _uncounted;

    /// <summary>
    /// The timestamp at which the current flush began, or <see cref="IFrameIdleTarget.NotInFrame"/> if none is in progress.
    /// </summary>
    public long FlushingSince => Volatile.Read(ref _flushingSince);

    /// <summary>The first unexpected exception from a handler. The connection must close, because a response is missing.</summary>
    public Exception? Defect { get; private set; }

    /// <summary>Called when a response is missing, to stop the read loop.</summary>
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
                    // This response is not ready, so flush the earlier ones. Yield first: appends that share an fsync complete one after
                    // another on this thread, so this response may be ready in a moment and can be sent with them.
                    await Task.Yield();
                    await (pending.Reply.IsCompleted ? default : FlushAsync());
                }

                int replyBytes = 0;
                IDisposable? largeLender = null;
                try
                {
                    Reply reply = await pending.Reply;
                    largeLender = reply.LargeLender;
                    replyBytes = Write(pending, reply);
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
                pending = default; // Otherwise the reply would stay in memory beside its encoded copy, while a slow client reads that.
                if (unsent is not null)
                {
                    await FlushAsync();
                }

                largeLender?.Dispose();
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
        if (reply.IsDisconnect)
        {
            Break(defect: null);
        }
        else if (!_isBroken)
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

    /// <summary>
    /// Stops writing and reading. Clients match responses to requests by order, so no response may follow a missing one.
    /// </summary>
    private void Break(Exception? defect)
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
            if (flushed.IsCanceled && output.UnflushedBytes > 0)
            {
                // Closing would otherwise flush again, and keep the responses and the socket for as long as the client does not read.
                await output.CompleteAsync(new IOException("The client does not read its responses."));
            }
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client reset the connection.
            _isBroken = true;
        }

        Volatile.Write(ref _flushingSince, IFrameIdleTarget.NotInFrame);
    }
}
