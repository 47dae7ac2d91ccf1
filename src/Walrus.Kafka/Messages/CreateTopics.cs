namespace Walrus.Kafka;

/// <summary>A config name and its value.</summary>
public readonly record struct NamedValue(string Name, string? Value)
{
    internal static NamedValue Read(ref KafkaReader from) => new(from.Text(), from.NullableText());
}

/// <summary>The broker IDs that a client assigns to one partition.</summary>
public sealed record ReplicaAssignment(int Partition, IReadOnlyList<int> Nodes);

/// <summary>
/// A topic in a CreateTopics request. The partition count and replication factor are -1 to use the defaults or a manual assignment.
/// </summary>
public sealed record NewTopic(
    string Name, int Partitions, short Replicas, IReadOnlyList<ReplicaAssignment> Assignments, IReadOnlyList<NamedValue> Configs);

/// <summary>The CreateTopics request (API key 19). <c>ValidateOnly</c> requests a dry run.</summary>
public sealed record CreateTopicsRequest(IReadOnlyList<NewTopic> Topics, TimeSpan Timeout, bool ValidateOnly)
{
    /// <summary>Decodes the request body.</summary>
    public static CreateTopicsRequest Read(ref KafkaReader from)
    {
        CreateTopicsRequest request = new(
            from.Structs(static (ref KafkaReader at) => new NewTopic(
                at.Text(),
                at.Int32(),
                at.Int16(),
                at.Structs(static (ref KafkaReader inner) =>
                    new ReplicaAssignment(inner.Int32(), inner.Values(static (ref KafkaReader last) => last.Int32()))),
                at.Structs(NamedValue.Read))),
            TimeSpan.FromMilliseconds(Math.Max(from.Int32(), 0)),
            from.Bool());
        from.EndStruct();
        return request;
    }
}

/// <summary>The CreateTopics result for one topic.</summary>
public sealed record CreatedTopic(string Name, KafkaError Error)
{
    /// <summary>The topic ID.</summary>
    public Guid Id { get; init; }

    /// <summary>The error message, if any.</summary>
    public string? Reason { get; init; }

    /// <summary>The partition count, or -1 on error.</summary>
    public int Partitions { get; init; } = -1;

    /// <summary>The replication factor, or -1 on error.</summary>
    public short Replicas { get; init; } = -1;

    /// <summary>The topic's configs. Never null, because the Java client fails on a null array.</summary>
    public IReadOnlyList<DescribedConfig> Configs { get; init; } = [];
}

/// <summary>The CreateTopics response.</summary>
public sealed record CreateTopicsResponse(IReadOnlyList<CreatedTopic> Topics) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Topics, static (at, topic) =>
        {
            at.Text(topic.Name);
            if (at.Version >= 7)
            {
                at.Uuid(topic.Id);
            }

            at.Error(topic.Error);
            at.Text(topic.Reason);
            if (at.Version >= 5)
            {
                at.Int32(topic.Partitions);
                at.Int16(topic.Replicas);
                at.Structs(topic.Configs, static (inner, config) =>
                {
                    inner.Text(config.Name);
                    inner.Text(config.Value);
                    inner.Bool(config.IsReadOnly);
                    inner.Int8((sbyte)config.Source);
                    inner.Bool(false);
                });
            }
        });
        to.EndStruct();
    }
}
