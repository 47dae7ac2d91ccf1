using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Walrus.Aspire;

/// <summary>Adds Walrus to an app host.</summary>
public static class WalrusBuilderExtensions
{
    /// <summary>
    /// Adds a broker that runs as a plain process. <c>WaitFor</c> waits until its <c>/readyz</c> answers 200, and <c>WithReference</c> hands on its connection
    /// string. <c>WithArgs</c> adds flags of <c>walrus</c>.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name, and that of its connection string.</param>
    /// <param name="port">The port for clients; null takes a free one.</param>
    /// <param name="dataDirectory">
    /// Where its data stays from run to run, relative to the app host's folder; null is <c>obj/walrus/NAME</c>. One broker uses a folder at a time.
    /// </param>
    public static IResourceBuilder<WalrusResource> AddWalrus(this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, string? dataDirectory = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        string program = Path.Combine(AppContext.BaseDirectory, "walrus-broker", "walrus.dll"); // Walrus.Aspire.targets puts it there.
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
