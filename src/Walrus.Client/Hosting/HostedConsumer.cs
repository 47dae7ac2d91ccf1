using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Telemetry;

namespace Walrus.Client.Hosting;

/// <summary>A background service that passes a group's deliveries to a handler, and retries through cluster outages.</summary>
internal sealed partial class HostedConsumer<THandler>(
    WalrusClient client,
    IServiceScopeFactory scopes,
    string topic,
    string group,
    WalrusConsumerOptions options,
    TimeProvider time,
    ILogger log) : BackgroundService
    where THandler : class, IWalrusHandler
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly FailedDeliveries _failed = new(client, options, time, log);
    private readonly ConsumerHealth _health = new(topic, group);

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        client.Health.Consumers[_health] = true;
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override Task StopAsync(CancellationToken cancellationToken)
    {
        client.Health.Consumers.TryRemove(_health, out _);
        return base.StopAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Fetch one entry at a time, because the visibility timeout of a buffered entry would not be renewed.
        GroupOptions receiving = new()
        {
            Follow = true,
            BatchEntries = 1,
            IsWhole = true,
            KeepsExhausted = true,
            Visibility = options.Visibility,
            RetryFor = TimeSpan.MaxValue,
            Polled = _health.Report,
        };
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = options.Concurrency, CancellationToken = stoppingToken };
        PollDelay pause = new(time, PauseMin, PauseMax);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                _ = await client.FindOrRegisterAsync(topic, stoppingToken).ConfigureAwait(false);
                pause.Reset();
                await Parallel.ForEachAsync(client.ReceiveAsync(topic, group, receiving, stoppingToken), parallel, HandleAsync)
                    .ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (WalrusException failure)
            {
                _health.Report(failure);
                LogInterrupted(topic, group, failure.Message);
                await pause.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async ValueTask HandleAsync(Delivery delivery, CancellationToken cancellationToken)
    {
        if (delivery.Data.FindHeader(DeadLetter.OnlyGroupHeader) is { } only && only != group)
        {
            await SayAsync(() => delivery.AckAsync(CancellationToken.None)).ConfigureAwait(false);
            return;
        }

        using CancellationTokenSource done = new();
        Task keeping = KeepAsync(delivery, done.Token);
        HandlerResult result = await DecideAsync(delivery, cancellationToken).ConfigureAwait(false);
        Func<Task> end = result.Outcome == DeliveryOutcome.Accept
            ? () => delivery.AckAsync(CancellationToken.None)
            : await _failed.PrepareAsync(delivery, result, cancellationToken).ConfigureAwait(false);
        await done.CancelAsync().ConfigureAwait(false);
        await keeping.ConfigureAwait(false);
        await SayAsync(end).ConfigureAwait(false);
    }

    /// <summary>Runs the handler. Its own acknowledgement, release or reject takes precedence over how it returns.</summary>
    private async Task<HandlerResult> DecideAsync(Delivery delivery, CancellationToken cancellationToken)
    {
        bool isExhausted = false;
        await SayAsync(async () => isExhausted = await _failed.IsExhaustedAsync(delivery).ConfigureAwait(false)).ConfigureAwait(false);
        if (isExhausted)
        {
            return new HandlerResult(DeliveryOutcome.Release);
        }

        HandlerDecision decision = new();
        try
        {
            await ClientTelemetry.ProcessAsync(
                (topic, delivery.Partition, delivery.Offset),
                group,
                delivery.Data.FindHeader,
                time,
                () => RunAsync(delivery.Deferring(decision), cancellationToken)).ConfigureAwait(false);
            decision.TryMake(DeliveryOutcome.Accept);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            decision.TryMake(DeliveryOutcome.Cancel);
        }
        catch (Exception failure)
        {
            LogFailed(topic, group, delivery.Partition, delivery.Offset, delivery.Count, failure);
            decision.TryMake(DeliveryOutcome.Fail, failure.Message, failure.GetType().FullName);
        }

        return decision.Made!;
    }

    private async Task RunAsync(Delivery delivery, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            await scope.ServiceProvider.GetRequiredService<THandler>().HandleAsync(delivery, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Renews the visibility timeout while the handler runs.</summary>
    private async Task KeepAsync(Delivery delivery, CancellationToken done)
    {
        using PeriodicTimer timer = new(options.Visibility / 3, time);
        try
        {
            while (await timer.WaitForNextTickAsync(done).ConfigureAwait(false))
            {
                await SayAsync(() => delivery.ExtendAsync(options.Visibility, done)).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The handler has finished.
        }
    }

    /// <summary>
    /// Runs a request that acknowledges, releases or extends a delivery. A failure is only logged, because the broker will redeliver the
    /// entry.
    /// </summary>
    private async Task SayAsync(Func<Task> say)
    {
        try
        {
            await say().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WalrusException or ObjectDisposedException)
        {
            LogInterrupted(topic, group, failure.Message);
        }
    }

    [LoggerMessage(20, LogLevel.Warning, "The consumer of {Topic} in group {Group} continues after an error: {Reason}")]
    private partial void LogInterrupted(string topic, string group, string reason);

    [LoggerMessage(
        21,
        LogLevel.Warning,
        "The message handler for topic {Topic}, group {Group} failed at partition {Partition}, offset {Offset}, attempt {Count}")]
    private partial void LogFailed(string topic, string group, int partition, long offset, int count, Exception failure);
}
