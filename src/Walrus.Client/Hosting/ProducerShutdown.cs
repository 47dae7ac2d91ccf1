using Microsoft.Extensions.Hosting;

namespace Walrus.Client.Hosting;

/// <summary>Awaits the records in flight within the host's shutdown timeout, so that the container's disposal need not wait.</summary>
internal sealed class ProducerShutdown(WalrusConnection connection) : IHostedLifecycleService, IDisposable
{
    private readonly CancellationTokenSource _stopped = new();

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _ = connection.CloseProducerWhenStalledAsync(_stopped.Token);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await connection.FlushAsync(cancellationToken).ConfigureAwait(false);
        await _stopped.CancelAsync().ConfigureAwait(false);
    }

    public void Dispose() => _stopped.Dispose();
}
