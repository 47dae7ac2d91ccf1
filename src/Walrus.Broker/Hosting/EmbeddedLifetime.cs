using Microsoft.Extensions.Hosting;

namespace Walrus.Broker.Hosting;

/// <summary>A host lifetime that leaves signal handling to the embedding application.</summary>
internal sealed class EmbeddedLifetime : IHostLifetime
{
    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
