using Microsoft.Extensions.Logging;
using Walrus.Client.Telemetry;

namespace Walrus.Client;

/// <summary>Runs a handler concurrently on the records of a <see cref="QueueSession"/>.</summary>
internal sealed class QueueWorkers(
    WalrusClient client, ConsumerSettings settings, ILogger log, Func<Delivery, HandlerDecision, CancellationToken, Task> handler)
{
    /// <summary>Logs an exception from a handler or a serializer, and derives the outcome unless one was decided.</summary>
    public static void Fail(Delivery delivery, HandlerDecision decision, Exception failure, ILogger log)
    {
        log.HandlerFailed(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, delivery.Count, failure);
        string cause = failure.GetBaseException().Message;
        string message = failure.Message.Contains(cause, StringComparison.Ordinal) ? failure.Message : $"{failure.Message} ({cause})";
        decision.TryMake(DeliveryOutcome.Fail, message, failure.GetType().FullName);
    }

    /// <summary>Runs until cancellation, and ends only after all handlers have.</summary>
    /// <exception cref="WalrusException">The queue cannot be read.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        using CancellationTokenSource abort = new(Timeout.InfiniteTimeSpan, client.Time);
        using CancellationTokenRegistration deadline = stopping.Register(() => abort.CancelAfter(settings.ShutdownTimeout ?? default));
        QueueSession session = new(client, settings, log, stopping);
        await using (session.ConfigureAwait(false))
        {
            await Task.WhenAll(Enumerable.Range(0, settings.Concurrency)
                .Select(_ => Task.Run(() => WorkAsync(session, abort.Token), CancellationToken.None))).ConfigureAwait(false);
        }
    }

    private async Task WorkAsync(QueueSession session, CancellationToken abort)
    {
        while (true)
        {
            Delivery delivery = await session.NextAsync().ConfigureAwait(false);
            long began = client.Time.GetTimestamp();
            HandlerDecision decision = new();
            try
            {
                await (ClientTelemetry.IsProcessOn ? MeasureAsync(delivery, decision, abort) : handler(delivery, decision, abort))
                    .ConfigureAwait(false);
                decision.TryMake(DeliveryOutcome.Accept);
            }
            catch (OperationCanceledException) when (abort.IsCancellationRequested)
            {
                decision.TryMake(DeliveryOutcome.Cancel);
            }
            catch (Exception failure)
            {
                Fail(delivery, decision, failure, log);
            }

            await session.FinishAsync(delivery, decision.Made!, client.Time.GetElapsedTime(began)).ConfigureAwait(false);
        }
    }

    private Task MeasureAsync(Delivery delivery, HandlerDecision decision, CancellationToken abort) => ClientTelemetry.ProcessAsync(
        (delivery.Topic, delivery.Partition, delivery.Offset),
        delivery.Group,
        delivery.Data.FindHeader,
        client.Time,
        () => handler(delivery, decision, abort));
}
