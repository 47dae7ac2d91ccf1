using System.IO.Pipelines;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Memory;
using Walrus.Broker.Network;
using Walrus.Broker.Security;
using Walrus.Broker.Telemetry;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>
/// The writing loop of a connection: awaits the requests in flight in their order and writes their answers, many per flush. When the
/// peer is gone it goes on awaiting, without writing, so that nothing that was started is left unobserved.
/// </summary>
internal sealed class ReplyWriter(PipeWriter output, RequestWindow window, ConnectionServices services, ClientSession session)
{
    // Handed to the socket at the latest when so much is gathered, so that it sends while more is written.
    private const int FlushBytes = 32 * 1024;

    private bool _isBroken;
    private long _flushingSince = IFrameIdleTarget.NotInFrame;

    // Answers that are alike are counted together, before the client can have them. Each count has to look its metric up by two tags.
    private (RequestKind Kind, ReplyOutcome Outcome) _alike;
    private int _uncounted;

    /// <summary>When the current flush began, or <see cref="IFrameIdleTarget.NotInFrame"/>.</summary>
    public long FlushingSince => Volatile.Read(ref _flushingSince);

    /// <summary>The first defect that a request met; it closes the connection, as its answer is missing.</summary>
    public Exception? Defect { get; private set; }

    /// <summary>Raised once when a defect was met: the reader should stop.</summary>
    public Action? OnDefect { get; init; }

    /// <summary>Gives up waiting for a peer that does not read: answers that it has not taken are dropped. From any thread.</summary>
    public void Abandon() => output.CancelPendingFlush();

    /// <summary>Writes until the window is drained.</summary>
    public async Task RunAsync()
    {
        // The waiting is done here and not in a method of its own, which would be an object for each answer that is waited for.
        while (!window.IsDrained)
        {
            while (window.TryTake(out PendingReply pending))
            {
                if (!pending.Reply.IsCompleted && HasUnsent)
                {
                    // Earlier answers must not wait for this one. But requests that shared a flush of the journal end one after another on the
                    // thread that runs this: it is let go on with them first, so that their answers leave together and not each by itself.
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

                using MemoryLease? unsent = output.UnflushedBytes >= FlushBytes ? services.Flow.Memory.Responses.Charge(output.UnflushedBytes) : null;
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

    /// <summary>Gives the bytes of memory that the answer held.</summary>
    private int Write(in PendingReply pending, in Reply reply)
    {
        if (_alike != (pending.RequestCost.Kind, reply.Outcome))
        {
            CountAnswers();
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

    /// <summary>The order of answers is lost with this one, so nothing more is written.</summary>
    private void Break(Exception defect)
    {
        _isBroken = true;
        Defect ??= defect;
        OnDefect?.Invoke();
    }

    private void CountAnswers()
    {
        if (_uncounted > 0)
        {
            services.Probe.Answered(_alike.Kind, _alike.Outcome, _uncounted);
            _uncounted = 0;
        }
    }

    private async ValueTask FlushAsync()
    {
        CountAnswers();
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
            // The peer reset the connection: no answer can be sent.
            _isBroken = true;
        }

        Volatile.Write(ref _flushingSince, IFrameIdleTarget.NotInFrame);
    }
}
