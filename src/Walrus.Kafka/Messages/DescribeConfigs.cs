namespace Walrus.Kafka;

/// <summary>The type of a resource that has configs.</summary>
public enum ConfigResource : sbyte
{
    /// <summary>A topic, by name.</summary>
    Topic = 2,

    /// <summary>A broker, by ID. An empty name means all brokers.</summary>
    Broker = 4,

    /// <summary>A client metrics subscription (KIP-714). Walrus has no resources of this type.</summary>
    ClientMetrics = 16,

    /// <summary>A consumer group, by ID.</summary>
    Group = 32,
}

/// <summary>Where a setting's value comes from.</summary>
public enum ConfigSource : sbyte
{
    /// <summary>A per-topic override.</summary>
    Topic = 1,

    /// <summary>A dynamic cluster-wide broker default.</summary>
    AllBrokers = 3,

    /// <summary>The broker's startup configuration.</summary>
    Static = 4,

    /// <summary>The default value.</summary>
    Default = 5,

    /// <summary>A per-group override.</summary>
    Group = 8,
}

/// <summary>The data type of a config value.</summary>
public enum ConfigType : sbyte
{
    /// <summary>A Boolean value.</summary>
    Boolean = 1,

    /// <summary>A string.</summary>
    Text = 2,

    /// <summary>A 32-bit number.</summary>
    Int = 3,

    /// <summary>A 64-bit number.</summary>
    Long = 5,

    /// <summary>A floating-point number.</summary>
    Double = 6,

    /// <summary>A comma-separated list.</summary>
    List = 7,
}

/// <summary>A resource in a DescribeConfigs request. Null or empty keys request all configs.</summary>
public sealed record ConfigQuery(ConfigResource Type, string Name, IReadOnlyList<string>? Keys);

/// <summary>The DescribeConfigs request (API key 32).</summary>
public sealed record DescribeConfigsRequest(IReadOnlyList<ConfigQuery> Resources, bool WantsSynonyms)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeConfigsRequest Read(ref KafkaReader from)
    {
        DescribeConfigsRequest request = new(
            from.Structs(static (ref KafkaReader at) =>
                new ConfigQuery((ConfigResource)at.Int8(), at.Text(), at.NullableValues(static (ref KafkaReader inner) => inner.Text()))),
            from.Bool());
        if (from.Version >= 3)
        {
            _ = from.Bool();
        }

        from.EndStruct();
        return request;
    }
}

/// <summary>A config with its effective value and the source of that value.</summary>
public sealed record DescribedConfig(string Name, string? Value, ConfigSource Source, ConfigType Type, bool IsReadOnly = false);

/// <summary>The DescribeConfigs result for one resource.</summary>
public sealed record DescribedResource(
    KafkaError Error, ConfigResource Type, string Name, IReadOnlyList<DescribedConfig> Configs, string? Reason = null);

/// <summary>The DescribeConfigs response.</summary>
public sealed record DescribeConfigsResponse(IReadOnlyList<DescribedResource> Resources, bool HasSynonyms) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        bool hasSynonyms = HasSynonyms;
        to.Int32(0);
        to.Structs(Resources, (at, resource) =>
        {
            at.Error(resource.Error);
            at.Text(resource.Reason);
            at.Int8((sbyte)resource.Type);
            at.Text(resource.Name);
            at.Structs(resource.Configs, (inner, config) => WriteConfig(inner, config, hasSynonyms));
        });
        to.EndStruct();
    }

    private static void WriteConfig(KafkaWriter to, DescribedConfig config, bool hasSynonyms)
    {
        to.Text(config.Name);
        to.Text(config.Value);
        to.Bool(config.IsReadOnly);
        to.Int8((sbyte)config.Source);
        to.Bool(false);
        to.Structs(hasSynonyms ? [config] : Array.Empty<DescribedConfig>(), static (at, synonym) =>
        {
            at.Text(synonym.Name);
            at.Text(synonym.Value);
            at.Int8((sbyte)synonym.Source);
        });
        if (to.Version >= 3)
        {
            to.Int8((sbyte)config.Type);
            to.Text(null);
        }
    }
}
