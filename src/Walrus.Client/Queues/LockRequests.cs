using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Sends the requests that end or renew a consumer's locks. All are idempotent, so they are retried for as long as a lock lasts. A final
/// failure is only logged, because the broker then redelivers the records.
/// </summary>
internal sealed class LockRequests(WalrusClient client, ConsumerSettings settings, ILogger log, CancellationToken closed)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    public async Task AcceptAsync(IEnumerable<Delivery> deliveries)
    {
        List<Delivery> late = await SendAsync(deliveries, receipts => client.AckAsync(settings.Topic, settings.Group, receipts, closed))
            .ConfigureAwait(false);
        if (late.Count > 0)
        {
            log.AcceptedLate(settings.Topic, settings.Group, late.Count);
        }
    }

    /// <summary>Releases records without counting their attempts.</summary>
    public Task ReturnAsync(IEnumerable<Delivery> deliveries) =>
        SendAsync(deliveries, receipts => client.ReleaseUnusedAsync(settings.Topic, settings.Group, receipts, closed));

    /// <summary>Returns the records whose locks have already ended.</summary>
    public Task<List<Delivery>> RenewAsync(Delivery[] deliveries) =>
        SendAsync(deliveries, receipts => client.ExtendAsync(settings.Topic, settings.Group, receipts, settings.LockDuration, closed));

    public async Task SendAsync(Func<Task> send)
    {
        PollDelay pause = new(client.Time, PauseMin, PauseMax);
        long began = client.Time.GetTimestamp();
        while (true)
        {
            try
            {
                await send().WaitAsync(closed).ConfigureAwait(false);
                return;
            }
            catch (WalrusException failure) when ((failure.IsTransient || failure is OutcomeUnknownException or RequestTimeoutException)
                && client.Time.GetElapsedTime(began) < settings.LockDuration && !closed.IsCancellationRequested)
            {
                await pause.WaitAsync(closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception failure) when (failure is WalrusException or ObjectDisposedException or OperationCanceledException)
            {
                log.Interrupted(settings.Topic, settings.Group, failure.Message);
                return;
            }
        }
    }

    private async Task<List<Delivery>> SendAsync(IEnumerable<Delivery> deliveries, Func<string[], Task<SettledReceipts>> send)
    {
        List<Delivery> late = [];
        foreach (Delivery[] chunk in deliveries.Chunk(Limits.GroupReceiptsMax))
        {
            string[] receipts = Array.ConvertAll(chunk, static delivery => delivery.Entry.Receipt);
            SettledReceipts? settled = null;
            await SendAsync(async () => settled = await send(receipts).ConfigureAwait(false)).ConfigureAwait(false);
            if (settled is { Late.Count: > 0 })
            {
                late.AddRange(chunk.IntersectBy(settled.Late, static delivery => delivery.Entry.Receipt, StringComparer.Ordinal));
            }
        }

        return late;
    }
}
