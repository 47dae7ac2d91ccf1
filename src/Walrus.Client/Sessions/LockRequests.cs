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

    private bool _hasReportedStop;

    /// <summary>Returns the records whose accept the broker has not confirmed.</summary>
    public async Task<HashSet<HeldRecord>> AcceptAsync(IEnumerable<HeldRecord> records)
    {
        Unsettled unsettled = await SendAsync(records, receipts => client.AckAsync(settings.Topic, settings.Group, receipts, closed))
            .ConfigureAwait(false);
        if (unsettled.Late.Count > 0)
        {
            log.AcceptedLate(settings.Topic, settings.Group, unsettled.Late.Count);
        }

        return [.. unsettled.Late, .. unsettled.Failed];
    }

    /// <summary>Releases records without counting their attempts.</summary>
    public Task ReturnAsync(IEnumerable<HeldRecord> records) =>
        SendAsync(records, receipts => client.ReleaseUnusedAsync(settings.Topic, settings.Group, receipts, closed));

    /// <summary>Returns the records whose locks have already ended.</summary>
    public async Task<List<HeldRecord>> RenewAsync(HeldRecord[] records)
    {
        long began = client.Time.GetTimestamp();
        Unsettled unsettled = await SendAsync(
            records, receipts => client.ExtendAsync(settings.Topic, settings.Group, receipts, settings.LockDuration, closed))
            .ConfigureAwait(false);
        foreach (HeldRecord renewed in records.Except(unsettled.Late).Except(unsettled.Failed))
        {
            renewed.LockedAt = began;
        }

        return unsettled.Late;
    }

    /// <summary>Returns true if the broker now counts a crash against this record.</summary>
    public async Task<bool> TryRunAloneAsync(HeldRecord record)
    {
        Unsettled unsettled = await SendAsync(
            [record], receipts => client.RunAloneAsync(settings.Topic, settings.Group, receipts, settings.LockDuration, closed))
            .ConfigureAwait(false);
        return unsettled is { Late: [], Failed: [] };
    }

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
            catch (Exception failure) when (failure is ObjectDisposedException or OperationCanceledException)
            {
                if (!Interlocked.Exchange(ref _hasReportedStop, true))
                {
                    log.StoppedUnconfirmed(settings.Topic, settings.Group);
                }

                return;
            }
            catch (WalrusException failure)
            {
                log.Interrupted(settings.Topic, settings.Group, failure.Message);
                return;
            }
        }
    }

    private async Task<Unsettled> SendAsync(IEnumerable<HeldRecord> records, Func<string[], Task<SettledReceipts>> send)
    {
        Unsettled unsettled = new([], []);
        foreach (HeldRecord[] chunk in records.Chunk(QueueLimits.ReceiptsMax))
        {
            string[] receipts = Array.ConvertAll(chunk, ReceiptOf);
            SettledReceipts? settled = null;
            await SendAsync(async () => settled = await send(receipts).ConfigureAwait(false)).ConfigureAwait(false);
            if (settled is null)
            {
                unsettled.Failed.AddRange(chunk);
            }
            else if (settled.Late.Count > 0)
            {
                unsettled.Late.AddRange(chunk.IntersectBy(settled.Late, ReceiptOf, StringComparer.Ordinal));
            }
        }

        return unsettled;

        static string ReceiptOf(HeldRecord record) => record.Delivery.Entry.Receipt;
    }

    /// <summary>The records whose locks had ended, and those whose request has failed.</summary>
    private readonly record struct Unsettled(List<HeldRecord> Late, List<HeldRecord> Failed);
}
