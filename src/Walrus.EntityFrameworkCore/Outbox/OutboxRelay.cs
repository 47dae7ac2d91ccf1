using Microsoft.Extensions.Hosting;
using Walrus.Client;
using Walrus.Client.Producing;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Publishes the rows of the outbox, and deletes them once the broker has acknowledged them.</summary>
/// <remarks>
/// A key's rows are read from its oldest one, and none is stored without those before it. So the first copies of a key's records are in
/// order, however many relays run, and a relay that has lost its lease can only add duplicates.
/// </remarks>
internal sealed class OutboxRelay(OutboxServices outbox) : BackgroundService
{
    private static readonly TimeSpan PauseWhileBusy = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(2);

    /// <summary>After this time, the next round begins beside the keys that are still on their way.</summary>
    private static readonly TimeSpan RoundTimeMax = TimeSpan.FromMilliseconds(250);

    private readonly Lease _lease = new(outbox.Contexts, "outbox", outbox.Options.LeaseDuration, outbox.Time);
    private readonly ReadyRows _ready = new(outbox.Table, outbox.Time);
    private bool _hasLostBroker;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await outbox.Contexts.CheckAsync();
        await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using CancellationTokenSource abandon = new(Timeout.InfiniteTimeSpan, outbox.Time);
        await using CancellationTokenRegistration grace = stoppingToken.Register(() => abandon.CancelAfter(ShutdownGrace));
        try
        {
            await RelayAsync(new KeySends(outbox.Producer, abandon.Token), stoppingToken);
        }
        finally
        {
            await outbox.Connection.AbortAsync();
        }
    }

    private async Task RelayAsync(KeySends sends, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await outbox.Wakeups.Reader.ReadAsync(stopping);
                await TakeTurnAsync(sends, stopping);
                outbox.RelayError = null;
            }
            catch (Exception) when (stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                outbox.RelayError = failure.Reason();
                outbox.Log.OutboxInterrupted(outbox.Contexts.Name, failure.Reason());
                await Task.Delay(PauseAfterError, outbox.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Holds the lease only while there is work, so that any instance can publish its own commit at once.</summary>
    private async Task TakeTurnAsync(KeySends sends, CancellationToken stopping)
    {
        if (_hasLostBroker)
        {
            // Until this succeeds, the lease is left to instances that can reach the broker.
            await outbox.Connection.Admin.TopicsAsync(stopping);
            _hasLostBroker = false;
        }

        if (!await _lease.TryAcquireAsync())
        {
            await Task.Delay(PauseWhileBusy, outbox.Time, stopping);
            return;
        }

        try
        {
            bool hasMore = true;
            while (hasMore && _lease.IsHeld && !_hasLostBroker && !stopping.IsCancellationRequested)
            {
                hasMore = await RunRoundAsync(sends);
            }

            if (stopping.IsCancellationRequested)
            {
                await sends.WhenAll();
                await StoreAsync(await sends.TakeFinishedAsync());
            }
        }
        finally
        {
            await _lease.ReleaseAsync();
        }

        // An instance that found the lease taken relies on this check, which must follow the release.
        if (await outbox.Table.HasReadyAsync())
        {
            outbox.WakeRelay();
        }
    }

    /// <summary>Sends more rows, and stores the results that have arrived. Returns whether there is more to do.</summary>
    private async Task<bool> RunRoundAsync(KeySends sends)
    {
        List<Task> started = [];

        // One page of failed records for each poll, and more while they succeed, so that they cannot starve the others.
        if (sends.HasRoom && outbox.Retries.Reader.TryRead(out _))
        {
            started.Add(sends.Start((await outbox.Table.ReadFailedAsync(sends.ListKeys())).Rows));
        }

        bool hasMore = !sends.HasRoom || await _ready.SendAsync(sends, started);
        Task awaited = Task.WhenAll(started) is { IsCompleted: false } own ? own : sends.WhenAll();
        await awaited.WaitAsync(RoundTimeMax, outbox.Time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _lease.RenewAsync();
        await StoreAsync(await sends.TakeFinishedAsync());
        outbox.RelayError = null;
        return outbox.Wakeups.Reader.TryRead(out _) || hasMore || !sends.IsEmpty;
    }

    private async Task StoreAsync(KeyResult[] results)
    {
        List<OutboxRecord> published = [.. results.SelectMany(static key => key.Rows.Take(key.Published))];
        published.ForEach(outbox.Rejected.OnPublished);
        await outbox.Table.DeleteAsync(published);
        if (published.Exists(static row => row.ErrorType is not null))
        {
            outbox.Retries.Writer.TryWrite(true);
            outbox.WakeRelay();
        }

        List<(OutboxRecord Row, PublishError Error)> failed = [];
        foreach ((OutboxRecord[] rows, int count, Exception? failure) in results.Where(static key => key.Failure is not null))
        {
            _hasLostBroker |= failure is ConnectionFailedException or RequestTimeoutException or LoginFailedException;
            if (BatchRejection.IsTooLarge(failure!))
            {
                outbox.Rejected.OnRejected(rows[count], outbox.Now);
            }

            failed.Add((rows[count], PublishError.Of(failure!, rows[count])));
        }

        foreach (var alike in failed.GroupBy(static one => (one.Row.Topic, one.Error), static one => one.Row))
        {
            (string topic, PublishError error) = alike.Key;
            await outbox.Table.MarkFailedAsync(alike, error, outbox.Now);
            if (alike.FirstOrDefault(row => row.ErrorType != error.Type) is { } newlyFailed)
            {
                outbox.Log.RecordsBlocked(outbox.Contexts.Name, alike.Count(), topic, newlyFailed.Id, error.Message);
            }
        }
    }
}
