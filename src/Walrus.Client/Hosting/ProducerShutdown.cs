using Microsoft.Extensions.Hosting;

namespace Walrus.Client.Hosting;

/// <summary>Awaits the records in flight within the host's shutdown timeout, so that the container's disposal need not wait.</summary>
internal sealed class ProducerShutdown(WalrusConnection connection) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => connection.FlushAsync(cancellationToken);
}
