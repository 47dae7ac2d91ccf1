using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Inbox;

/// <summary>Deletes the expired IDs of all groups, in short statements. A lease keeps two cleaners from deadlocking.</summary>
internal sealed class InboxCleaner(ContextScopes contexts, TimeSpan retention, TimeProvider time, ILogger log)
{
    private const int BatchRowsMax = 1_000;

    public async Task RunAsync(CancellationToken stopping)
    {
        TimeSpan interval = retention < Lease.DurationMax ? retention : Lease.DurationMax;
        Lease lease = new(contexts, "inbox", Lease.DurationMax, time);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await CleanAsync(lease, stopping);
            }
            catch (Exception failure)
            {
                log.CleanupFailed(contexts.Name, failure.Reason());
            }

            await Task.Delay(interval, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CleanAsync(Lease lease, CancellationToken stopping)
    {
        if (!await lease.TryAcquireAsync())
        {
            return;
        }

        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        int deleted = BatchRowsMax;
        while (deleted == BatchRowsMax && lease.IsHeld && !stopping.IsCancellationRequested)
        {
            deleted = await contexts.RunAsync(db => db.Rows<InboxRecord>()
                .Where(row => row.ExpiresAt < now).OrderBy(row => row.ExpiresAt).Take(BatchRowsMax)
                .ExecuteDeleteAsync(CancellationToken.None));
            await lease.RenewAsync();
        }

        await lease.ReleaseAsync();
    }
}
