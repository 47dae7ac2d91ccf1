namespace Walrus.Kafka;

/// <summary>The ListConfigResources request (API key 74). An empty list means all types. Version 0 lists only client metrics.</summary>
public sealed record ListConfigResourcesRequest(IReadOnlyList<ConfigResource> Types)
{
    /// <summary>Decodes the request body.</summary>
    public static ListConfigResourcesRequest Read(ref KafkaReader from)
    {
        ListConfigResourcesRequest request = new(
            from.Version >= 1 ? from.Values(static (ref KafkaReader at) => (ConfigResource)at.Int8()) : [ConfigResource.ClientMetrics]);
        from.EndStruct();
        return request;
    }
}

/// <summary>The ListConfigResources response.</summary>
public sealed record ListConfigResourcesResponse(KafkaError Error, IReadOnlyList<(ConfigResource Type, string Name)> Resources)
    : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Structs(Resources, static (at, resource) =>
        {
            at.Text(resource.Name);
            if (at.Version >= 1)
            {
                at.Int8((sbyte)resource.Type);
            }
        });
        to.EndStruct();
    }
}
