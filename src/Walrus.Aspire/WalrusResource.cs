using Aspire.Hosting.ApplicationModel;

namespace Walrus.Aspire;

/// <summary>A Walrus broker that runs as a process of the app host.</summary>
/// <param name="name">The resource's name, and that of its connection string.</param>
/// <param name="workingDirectory">Where the process starts.</param>
public sealed class WalrusResource(string name, string workingDirectory)
    : ExecutableResource(name, "dotnet", workingDirectory), IResourceWithConnectionString
{
    internal const string ClientEndpointName = "client";
    internal const string HttpEndpointName = "http";

    /// <summary>The connection string that replaces the broker while the app host is being published, or null while it runs.</summary>
    internal IResourceWithConnectionString? PublishedAs { get; init; }

    /// <summary>The endpoint for Kafka and native clients.</summary>
    public EndpointReference ClientEndpoint => field ??= new EndpointReference(this, ClientEndpointName);

    /// <summary>The address as <c>host:port</c>, for the <c>BootstrapServers</c> setting of Kafka clients.</summary>
    public ReferenceExpression BootstrapServers =>
        PublishedAs?.ConnectionStringExpression ?? ReferenceExpression.Create(
            $"{ClientEndpoint.Property(EndpointProperty.IPV4Host)}:{ClientEndpoint.Property(EndpointProperty.Port)}");

    /// <summary>The connection string <c>host:port</c>, which Kafka clients and <c>Walrus.Client</c> both accept.</summary>
    public ReferenceExpression ConnectionStringExpression => BootstrapServers;

    /// <summary>The URL of the schema registry, for <c>SchemaRegistryConfig.Url</c>.</summary>
    public ReferenceExpression SchemaRegistryUrl =>
        ReferenceExpression.Create($"{new EndpointReference(this, HttpEndpointName).Property(EndpointProperty.Url)}");

    /// <inheritdoc/>
    public IEnumerable<KeyValuePair<string, ReferenceExpression>> GetConnectionProperties()
    {
        if (PublishedAs is not null)
        {
            return [new(nameof(BootstrapServers), BootstrapServers)];
        }

        return
        [
            new("Host", ReferenceExpression.Create($"{ClientEndpoint.Property(EndpointProperty.IPV4Host)}")),
            new("Port", ReferenceExpression.Create($"{ClientEndpoint.Property(EndpointProperty.Port)}")),
            new(nameof(BootstrapServers), BootstrapServers),
            new(nameof(SchemaRegistryUrl), SchemaRegistryUrl),
        ];
    }
}
