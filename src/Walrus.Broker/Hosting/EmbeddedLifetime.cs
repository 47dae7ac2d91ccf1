using Microsoft.Extensions.Hosting;

namespace Walrus.Broker.Hosting;

/// <summary>Leaves signals to the program that the broker runs in.</summary>
internal sealed class EmbeddedLifetime : IHostLifetime
{
    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
