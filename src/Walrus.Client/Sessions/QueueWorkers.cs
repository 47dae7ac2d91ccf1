using Microsoft.Extensions.Logging;
using Walrus.Client.Telemetry;

namespace Walrus.Client;

/// <summary>Processes a delivery. Returning without a decision accepts it.</summary>
internal delegate Task DeliveryHandler(Delivery delivery, HandlerDecision decision, CancellationToken cancellationToken);

/// <summary>Runs a handler concurrently on the records of a <see cref="QueueSession"/>.</summary>
internal sealed class QueueWorkers(WalrusClient client, ConsumerSettings settings, ILogger log, DeliveryHandler handler)
{
    private readonly RunningHandlers _running = new(settings, client.Time, log);
    private CancellationToken _stopping;
    private bool _hasReportedPool;

    /// <summary>Logs an exception from a handler or a serializer, and derives the outcome unless one was decided.</summary>
    public static void Fail(HeldRecord record, Exception failure, ILogger log)
    {
        // The attempt also counts if the exception's members or the logger throw.
        HandlerResult result = new(DeliveryOutcome.Fail, Message: "", failure.GetType().FullName);
        try
        {
            result = result with { Message = ExceptionText.MessageOf(failure), StackTrace = ExceptionText.StackOf(failure) };
        }
        finally
        {
            record.Decision.TryMake(result);
        }

        Delivery delivery = record.Delivery;
        log.HandlerFailed(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, delivery.Count, failure);
    }

    /// <summary>Runs until cancellation or a fault. Ends only after all handlers have, except those abandoned after a timeout.</summary>
    /// <exception cref="WalrusException">The queue cannot be read.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        _stopping = stopping;
        using CancellationTokenSource abort = new(Timeout.InfiniteTimeSpan, client.Time);
        using CancellationTokenRegistration deadline = stopping.Register(() => abort.CancelAfter(settings.ShutdownTimeout));
        using CancellationTokenRegistration hostDeadline = settings.HostTimeout.Register(() => abort.CancelAfter(TimeSpan.Zero));
        QueueSession session = new(client, settings, log, stopping);
        await using var closing = session.ConfigureAwait(false);
        if (settings.HandlerTimeout is null)
        {
            session.Repeat(settings.LockDuration / 3, _running.ReportSlow);
        }

        client.BlockedThreads.AddConsumer();
        try
        {
            IEnumerable<Task> workers = Enumerable.Range(0, settings.Concurrency)
                .Select(_ => Task.Run(() => session.Faults.RunAsync(() => WorkAsync(session, abort.Token)), CancellationToken.None));
            await Task.WhenAll(workers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            client.BlockedThreads.RemoveConsumer();
        }

        session.Faults.ThrowIfAny();
    }

    private async Task WorkAsync(QueueSession session, CancellationToken abort)
    {
        while (true)
        {
            HeldRecord record = await session.NextAsync().ConfigureAwait(false);
            try
            {
                using CancellationTokenRegistration link = abort.Register(() => _ = record.CancelAsync(log));
                if (settings.HandlerTimeout is { } timeout)
                {
                    await CallWithTimeoutAsync(record, timeout).ConfigureAwait(false);
                }
                else if (client.BlockedThreads.IsPoolFixed)
                {
                    await StartAsync(record).ConfigureAwait(false);
                }
                else
                {
                    await CallAsync(record).ConfigureAwait(false);
                }
            }
            finally
            {
                session.Finish(record);
            }
        }
    }

    /// <summary>A handler that ignores its token keeps its record for one lock duration, as a crashed consumer would.</summary>
    private async Task CallWithTimeoutAsync(HeldRecord record, TimeSpan timeout)
    {
        Task call = StartAsync(record);
        await call.WaitAsync(timeout, client.Time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!call.IsCompleted)
        {
            Fail(record, new TimeoutException($"The handler did not finish within the HandlerTimeout of {timeout}."), log);
            _ = record.CancelAsync(log);
            await call.WaitAsync(settings.LockDuration, client.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (call.IsCompleted || !_running.TryAbandon(record))
        {
            await call.ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Calls the handler on another thread, which it may block. The pool's state is read on that thread, because the handlers that wait
    /// ahead of this one can block the pool first.
    /// </summary>
    private Task StartAsync(HeldRecord record)
    {
        return Task.Run(() => client.BlockedThreads.IsPoolFixed ? CallOnOwnThread() : Call(), CancellationToken.None);

        Task Call() => CallAsync(record);

        Task CallOnOwnThread()
        {
            if (!Interlocked.Exchange(ref _hasReportedPool, true))
            {
                log.PoolIsFixed(settings.Topic, settings.Group);
            }

            const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach;
            return Task.Factory.StartNew(Call, CancellationToken.None, OwnThread, TaskScheduler.Default).Unwrap();
        }
    }

    private async Task CallAsync(HeldRecord record)
    {
        CancellationToken cancellationToken = record.Cancellation.Token;
        _running.Add(record);
        client.BlockedThreads.AddHandler();
        try
        {
            await InvokeAsync(record.Delivery, record.Decision, cancellationToken).ConfigureAwait(false);
            record.Decision.TryMake(DeliveryOutcome.Accept);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            record.Decision.TryMake(DeliveryOutcome.Cancel); // A timeout has already decided the outcome.
        }
        catch (ObjectDisposedException closed) when (closed.ObjectName == nameof(WalrusProducer) && _stopping.IsCancellationRequested)
        {
            record.Decision.TryMake(DeliveryOutcome.Cancel); // A host that stops in an outage closes the producer.
        }
        catch (Exception failure)
        {
            // Some libraries report a cancellation with an exception of their own.
            if (cancellationToken.IsCancellationRequested)
            {
                record.Decision.TryMake(DeliveryOutcome.Cancel);
            }

            Fail(record, failure, log);
        }
        finally
        {
            client.BlockedThreads.RemoveHandler();
            _running.Remove(record);
        }
    }

    private Task InvokeAsync(Delivery delivery, HandlerDecision decision, CancellationToken cancellationToken)
    {
        if (!ClientTelemetry.IsProcessOn)
        {
            return handler(delivery, decision, cancellationToken);
        }

        return ClientTelemetry.ProcessAsync(
            (delivery.Topic, delivery.Partition, delivery.Offset),
            delivery.Group,
            delivery.Data.FindHeader,
            client.Time,
            () => handler(delivery, decision, cancellationToken));
    }
}
