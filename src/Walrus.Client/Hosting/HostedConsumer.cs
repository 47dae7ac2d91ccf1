using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Walrus.Client.Hosting;

/// <summary>A background service that runs a consumer, restarts it after an error, and reports its health.</summary>
internal sealed class HostedConsumer(
    WalrusClient client, ConsumerSettings settings, ILogger log, Func<ConsumerSettings, CancellationToken, Task> run) : BackgroundService
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly ConsumerHealth _health = new(settings.Topic, settings.Group);

    /// <summary>Resolves a handler in its own scope, and calls it.</summary>
    public static async Task CallAsync<THandler>(IServiceScopeFactory scopes, Func<THandler, Task> call)
        where THandler : notnull
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            await call(scope.ServiceProvider.GetRequiredService<THandler>()).ConfigureAwait(false);
        }
    }

    /// <summary>A handler that cannot be created would send every record to the dead letters.</summary>
    public static async Task CheckHandlerAsync<THandler>(IServiceScopeFactory scopes)
        where THandler : notnull
    {
        try
        {
            await CallAsync<THandler>(scopes, static _ => Task.CompletedTask).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            throw new QueueSetupException($"The handler {typeof(THandler)} cannot be created: {failure.Message}", failure);
        }
    }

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
        PollDelay pause = new(client.Time, PauseMin, PauseMax);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await run(settings with { Polled = _health.Report }, stoppingToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (WalrusException failure)
            {
                if (_health.Problem is null)
                {
                    pause.Reset();
                }

                _health.Report(failure);
                Action<string, string, string> report = failure is QueueSetupException ? log.NotStarted : log.Interrupted;
                report(settings.Topic, settings.Group, failure.Message);
                await pause.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
