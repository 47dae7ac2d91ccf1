using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Walrus.Aspire;

/// <summary>Adds Walrus to an app host.</summary>
public static partial class WalrusBuilderExtensions
{
    /// <summary>
    /// Adds a broker that runs as a local process. <c>WaitFor</c> waits for <c>/readyz</c>, <c>WithReference</c> passes the connection
    /// string, and <c>WithArgs</c> adds broker flags. A published application has a connection string of this name instead of the broker.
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
        if (builder.ExecutionContext.IsPublishMode)
        {
            // ExcludeFromManifest would leave the services with references to a resource that the deployment does not have.
            IResourceWithConnectionString cluster = builder.AddConnectionString(name).Resource;
            return builder.CreateResourceBuilder(new WalrusResource(name, builder.AppHostDirectory) { PublishedAs = cluster });
        }

        // Walrus.Aspire.targets copies the broker here.
        string program = Path.Combine(AppContext.BaseDirectory, "walrus-broker", "walrus.dll");
        string data = Path.GetFullPath(dataDirectory ?? Path.Combine("obj", "walrus", name), builder.AppHostDirectory);
        IResourceBuilder<WalrusResource> broker = builder.AddResource(new WalrusResource(name, builder.AppHostDirectory))
            .WithEndpoint(port: port, scheme: "tcp", name: WalrusResource.ClientEndpointName)
            .WithHttpEndpoint(name: WalrusResource.HttpEndpointName)
            .WithHttpHealthCheck("/readyz", endpointName: WalrusResource.HttpEndpointName)
            .WithUrlForEndpoint(WalrusResource.HttpEndpointName, url => url.DisplayText = "Walrus console")
            .OnResourceReady(CreateTopicsAsync);
        return broker.WithArgs(
            program,
            "--data-dir", data,
            "--client-port", broker.GetEndpoint(WalrusResource.ClientEndpointName).Property(EndpointProperty.TargetPort),
            "--http-port", broker.GetEndpoint(WalrusResource.HttpEndpointName).Property(EndpointProperty.TargetPort),
            "--raft-port", "0");
    }

    /// <summary>
    /// Creates a topic when the broker is ready. <c>WaitFor</c> waits for the topic, and fails if the broker rejects it. A topic from an
    /// earlier run keeps its records, and gets the configs and any additional partitions.
    /// </summary>
    /// <param name="builder">The broker.</param>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">The partition count. It cannot be lower than in an earlier run.</param>
    /// <param name="configs">Kafka topic configs, such as <c>cleanup.policy</c>.</param>
    public static IResourceBuilder<WalrusResource> WithTopic(
        this IResourceBuilder<WalrusResource> builder, string name, int partitions = 1, IReadOnlyDictionary<string, string>? configs = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(partitions);
        return builder.WithAnnotation(new TopicAnnotation(name, partitions, configs?.ToDictionary(StringComparer.Ordinal) ?? []));
    }

    private static async Task CreateTopicsAsync(WalrusResource broker, ResourceReadyEvent ready, CancellationToken cancellationToken)
    {
        using SocketsHttpHandler direct = new() { UseProxy = false };
        using HttpClient api = new(direct) { BaseAddress = new Uri(broker.GetEndpoint(WalrusResource.HttpEndpointName).Url) };
        foreach (TopicAnnotation topic in broker.Annotations.OfType<TopicAnnotation>().ToArray())
        {
            try
            {
                await topic.ApplyAsync(api, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception error) when (error is DistributedApplicationException or HttpRequestException)
            {
                // Aspire passes the exception only to the resources that wait for the broker.
                LogTopicFailed(ready.Services.GetRequiredService<ILogger<WalrusResource>>(), topic.Name, error.Message);
                LogTopicFailed(ready.Services.GetRequiredService<ResourceLoggerService>().GetLogger(broker), topic.Name, error.Message);
                throw;
            }
        }
    }

    [LoggerMessage(9900, LogLevel.Error, "WithTopic(\"{Topic}\") failed: {Reason}")]
    private static partial void LogTopicFailed(ILogger logger, string topic, string reason);
}
