using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Walrus.Aspire;

/// <summary>Adds Walrus to an app host.</summary>
public static class WalrusBuilderExtensions
{
    /// <summary>
    /// Adds a broker that runs as a local process. <c>WaitFor</c> waits for <c>/readyz</c>, <c>WithReference</c> passes the connection
    /// string, and <c>WithArgs</c> adds broker flags.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource and its connection string.</param>
    /// <param name="port">The client port, or null for a free port.</param>
    /// <param name="dataDirectory">
    /// The data directory, relative to the app host. Defaults to <c>obj/walrus/NAME</c>. Brokers cannot share it.
    /// </param>
    public static IResourceBuilder<WalrusResource> AddWalrus(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, string? dataDirectory = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        // Walrus.Aspire.targets copies the broker here.
        string program = Path.Combine(AppContext.BaseDirectory, "walrus-broker", "walrus.dll");
        string data = Path.GetFullPath(dataDirectory ?? Path.Combine("obj", "walrus", name), builder.AppHostDirectory);
        IResourceBuilder<WalrusResource> broker = builder.AddResource(new WalrusResource(name, builder.AppHostDirectory))
            .WithEndpoint(port: port, scheme: "tcp", name: WalrusResource.ClientEndpointName)
            .WithHttpEndpoint(name: WalrusResource.HttpEndpointName)
            .WithHttpHealthCheck("/readyz", endpointName: WalrusResource.HttpEndpointName);
        return broker.WithArgs(
            program,
            "--data-dir", data,
            "--client-port", broker.GetEndpoint(WalrusResource.ClientEndpointName).Property(EndpointProperty.TargetPort),
            "--http-port", broker.GetEndpoint(WalrusResource.HttpEndpointName).Property(EndpointProperty.TargetPort),
            "--raft-port", "0");
    }
}
