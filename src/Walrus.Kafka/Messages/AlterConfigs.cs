namespace Walrus.Kafka;

/// <summary>The operation of an IncrementalAlterConfigs change.</summary>
public enum ConfigOperation : sbyte
{
    /// <summary>Sets the value.</summary>
    Set = 0,

    /// <summary>Reverts the config to its default.</summary>
    Delete = 1,

    /// <summary>Adds items to a list config.</summary>
    Append = 2,

    /// <summary>Removes items from a list config.</summary>
    Subtract = 3,
}

/// <summary>A change to one config. The operation code is not validated during decoding.</summary>
public readonly record struct ConfigChange(string Name, ConfigOperation Operation, string? Value);

/// <summary>The config changes for one resource, applied atomically. The resource type is not validated during decoding.</summary>
public sealed record ConfigChanges(ConfigResource Type, string Name, IReadOnlyList<ConfigChange> Changes);

/// <summary>
/// The AlterConfigs (API key 33) or IncrementalAlterConfigs (44) request. <c>ValidateOnly</c> requests a dry run. <c>ReplacesAll</c> is
/// true for AlterConfigs, which resets omitted configs.
/// </summary>
public sealed record AlterConfigsRequest(IReadOnlyList<ConfigChanges> Resources, bool ValidateOnly, bool ReplacesAll)
{
    /// <summary>Reads the fields of AlterConfigs.</summary>
    public static AlterConfigsRequest Read(ref KafkaReader from) => Read(ref from, replacesAll: true, static (ref KafkaReader at) =>
        new ConfigChange(at.Text(), ConfigOperation.Set, at.NullableText()));

    /// <summary>Reads the fields of IncrementalAlterConfigs.</summary>
    public static AlterConfigsRequest ReadIncremental(ref KafkaReader from) =>
        Read(ref from, replacesAll: false, static (ref KafkaReader at) =>
            new ConfigChange(at.Text(), (ConfigOperation)at.Int8(), at.NullableText()));

    private static AlterConfigsRequest Read(ref KafkaReader from, bool replacesAll, ReadItem<ConfigChange> change)
    {
        AlterConfigsRequest request = new(
            from.Structs((ref KafkaReader at) => new ConfigChanges((ConfigResource)at.Int8(), at.Text(), at.Structs(change))),
            from.Bool(),
            replacesAll);
        from.EndStruct();
        return request;
    }
}

/// <summary>The result of altering one resource's configs.</summary>
public sealed record AlteredResource(ConfigResource Type, string Name, KafkaError Error, string? Reason = null);

/// <summary>The AlterConfigs or IncrementalAlterConfigs response.</summary>
public sealed record AlterConfigsResponse(IReadOnlyList<AlteredResource> Resources) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Resources, static (at, resource) =>
        {
            at.Error(resource.Error);
            at.Text(resource.Reason);
            at.Int8((sbyte)resource.Type);
            at.Text(resource.Name);
        });
        to.EndStruct();
    }
}
