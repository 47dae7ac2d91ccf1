using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Publishes the rows of the outbox, and deletes them once the broker has acknowledged them.</summary>
/// <remarks>
/// A record is sent only after the earlier ones of its key are acknowledged. So the first copies of a key's records are in order, however
/// many relays run, and a relay that has lost its lease can only add duplicates.
/// </remarks>
internal sealed class OutboxRelay(OutboxServices outbox) : BackgroundService
{
    private static readonly TimeSpan PauseWhileBusy = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(2);

    private readonly Lease _lease = new(outbox.Contexts, "outbox", outbox.Options.LeaseDuration, outbox.Time);

    // The application's connection would delay a shutdown for the relay's records in flight, although their rows remain.
    private readonly WalrusConnection _connection = outbox.Connect();
    private volatile bool _hasLostBroker;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await outbox.Contexts.CheckAsync();
        await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await RelayAsync(stoppingToken);
        }
        finally
        {
            await _connection.AbortAsync();
        }
    }

    private async Task RelayAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await outbox.Wakeups.Reader.ReadAsync(stoppingToken);
                await TakeTurnAsync(stoppingToken);
            }
            catch (Exception) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                outbox.Log.OutboxInterrupted(outbox.Contexts.Name, failure.Reason());
                await Task.Delay(PauseAfterError, outbox.Time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Holds the lease only while there is work, so that any instance can publish its own commit at once.</summary>
    private async Task TakeTurnAsync(CancellationToken stopping)
    {
        if (_hasLostBroker)
        {
            await _connection.Admin.TopicsAsync(stopping); // Until this succeeds, the lease is left to instances that can reach the broker.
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
                await RetryFailedAsync(stopping);
                List<OutboxRecord> rows = await outbox.Table.ReadReadyAsync();
                await PublishAsync(rows, stopping);
                hasMore = outbox.Wakeups.Reader.TryRead(out _) || rows.Count == OutboxTable.BatchRecordsMax;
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

    /// <summary>Retries one batch for each poll, and more while they succeed, so that failed records cannot starve the others.</summary>
    private async Task RetryFailedAsync(CancellationToken stopping)
    {
        if (!outbox.Retries.Reader.TryRead(out _))
        {
            return;
        }

        List<OutboxRecord> rows = await outbox.Table.ReadFailedAsync();
        if (await PublishAsync(rows, stopping) > 0)
        {
            outbox.Retries.Writer.TryWrite(true);
            outbox.WakeRelay();
        }
    }

    /// <summary>Sends the keys in parallel, stores the results, and returns the number of acknowledged records.</summary>
    private async Task<int> PublishAsync(List<OutboxRecord> rows, CancellationToken stopping)
    {
        using CancellationTokenSource abandon = new(Timeout.InfiniteTimeSpan, outbox.Time);
        await using CancellationTokenRegistration grace = stopping.Register(() => abandon.CancelAfter(ShutdownGrace));
        Results results = new();
        Task sending = Task.WhenAll(
            rows.GroupBy(static row => row.KeyHash).Select(key => SendAsync(key, results, stopping, abandon.Token)));
        try
        {
            while (!sending.IsCompleted)
            {
                await sending.WaitAsync(_lease.RenewalInterval, outbox.Time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await _lease.RenewAsync();
            }
        }
        finally
        {
            await sending;
            await StoreAsync(results);
        }

        return results.Acknowledged.Count;
    }

    /// <summary>Sends one record at a time, because the producer would store the later records of a rejected one.</summary>
    private async Task SendAsync(IEnumerable<OutboxRecord> key, Results results, CancellationToken stopping, CancellationToken abandon)
    {
        // The first record needs no lease, so that relays which keep taking it from each other still make progress.
        IEnumerable<OutboxRecord> rows = key.TakeWhile((_, index) => index == 0 || _lease.IsHeld);
        foreach (OutboxRecord row in rows.TakeWhile(_ => !_hasLostBroker && !stopping.IsCancellationRequested))
        {
            try
            {
                await _connection.Records.ProduceSerializedAsync(new TopicName(row.Topic), OutboxRows.ToRecord(row), abandon);
                results.Acknowledged.Enqueue(row);
            }
            catch (Exception) when (stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                if (failure is WalrusException { IsTransient: true } or RequestTimeoutException or LoginFailedException)
                {
                    _hasLostBroker = true;
                }

                results.Failed.Enqueue((row, PublishError.Of(failure, row)));
                return;
            }
        }
    }

    private async Task StoreAsync(Results results)
    {
        if (!results.Acknowledged.IsEmpty)
        {
            await outbox.Table.DeleteAsync(results.Acknowledged);
        }

        foreach (var alike in results.Failed.GroupBy(static one => (one.Row.Topic, one.Error), static one => one.Row))
        {
            (string topic, PublishError error) = alike.Key;
            await outbox.Table.MarkFailedAsync(alike, error, outbox.Now);
            if (alike.FirstOrDefault(row => row.ErrorType != error.Type) is { } newlyFailed)
            {
                outbox.Log.RecordsBlocked(outbox.Contexts.Name, alike.Count(), topic, newlyFailed.Id, error.Message);
            }
        }
    }

    private sealed class Results
    {
        public ConcurrentQueue<OutboxRecord> Acknowledged { get; } = new();

        public ConcurrentQueue<(OutboxRecord Row, PublishError Error)> Failed { get; } = new();
    }
}
