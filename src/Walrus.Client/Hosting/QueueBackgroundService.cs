using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Walrus.Client.Hosting;

/// <summary>A background service that runs a consumer, restarts it after an error, and reports its health.</summary>
/// <remarks>A host stops its services one by one, so every consumer begins its shutdown earlier, when the host begins to stop.</remarks>
internal sealed class QueueBackgroundService(
    IServiceProvider services, ConsumerSettings settings, ILogger log, Func<ConsumerSettings, CancellationToken, Task> run)
    : BackgroundService, IHostedLifecycleService
{
    // Lets handlers that the host's timeout has cancelled return their records.
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly ConsumerHealth _health = new(settings.Topic, settings.Group);
    private readonly WalrusClient _client = services.GetRequiredService<WalrusClient>();
    private readonly CancellationToken _stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
    private readonly CancellationTokenSource _hostTimeout = new();
    private Task? _stopped;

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
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _client.Health.Consumers[_health] = true;
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _stopped ??= ShutDownAsync(cancellationToken);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override Task StopAsync(CancellationToken cancellationToken) => _stopped ??= ShutDownAsync(cancellationToken);

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _hostTimeout.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, _stopping);
        ConsumerSettings hosted = settings with { Health = _health, HostTimeout = _hostTimeout.Token };
        PollDelay pause = new(_client.Time, PauseMin, PauseMax);
        while (!either.IsCancellationRequested)
        {
            long began = _client.Time.GetTimestamp();
            try
            {
                await run(hosted, either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (either.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                if (_client.Time.GetElapsedTime(began) > PauseMax)
                {
                    pause.Reset();
                }

                _health.Report(failure);
                Action<string, string, string> report = failure is QueueSetupException ? log.NotStarted : log.Interrupted;
                report(settings.Topic, settings.Group, failure.Message);
                await pause.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ShutDownAsync(CancellationToken hostTimeout)
    {
        await base.StopAsync(hostTimeout).ConfigureAwait(false);
        if (ExecuteTask is { IsCompleted: false } running)
        {
            await _hostTimeout.CancelAsync().ConfigureAwait(false);
            await running.WaitAsync(CancellationGrace, _client.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _client.Health.Consumers.TryRemove(_health, out _);
    }
}
