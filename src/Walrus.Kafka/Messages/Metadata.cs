namespace Walrus.Kafka;

/// <summary>Identifies a topic by name, or by ID if the name is null.</summary>
public readonly record struct TopicReference(Guid Id, string? Name);

/// <summary>
/// The Metadata request (API key 3). A null topic list requests all topics. <c>MayCreate</c> is <c>allow_auto_topic_creation</c>. The last
/// two flags request authorized operations.
/// </summary>
public sealed record MetadataRequest(IReadOnlyList<TopicReference>? Topics, bool MayCreate, bool WantsClusterRights, bool WantsTopicRights)
{
    /// <summary>Decodes the request body.</summary>
    public static MetadataRequest Read(ref KafkaReader from)
    {
        TopicReference[]? topics = from.NullableStructs(static (ref KafkaReader at) =>
            at.Version >= 10 ? new TopicReference(at.Uuid(), at.NullableText()) : new TopicReference(Guid.Empty, at.Text()));
        if (from.Version == 0 && topics is { Length: 0 })
        {
            topics = null; // In version 0, an empty list means all topics.
        }

        MetadataRequest request = new(
            topics,
            from.Version < 4 || from.Bool(),
            from.Version is >= 8 and < 11 && from.Bool(),
            from.Version >= 8 && from.Bool());
        from.EndStruct();
        return request;
    }
}

/// <summary>A broker's ID and advertised address.</summary>
public sealed record KafkaBroker(int Id, string Host, int Port)
{
    /// <summary>The broker's rack, or null.</summary>
    public string? Rack { get; init; }
}

/// <summary>A partition in a Metadata response. Reachable replicas are reported as in sync, and the others as offline.</summary>
public sealed record MetadataPartition(
    KafkaError Error,
    int Partition,
    int Leader,
    int LeaderEpoch,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> InSync,
    IReadOnlyList<int> Offline);

/// <summary>
/// A topic in a Metadata response. The name is null for an unknown topic ID. <c>Rights</c> is the authorized-operations bit field.
/// </summary>
public sealed record MetadataTopic(
    KafkaError Error, string? Name, Guid Id, bool IsInternal, IReadOnlyList<MetadataPartition> Partitions, int Rights);

/// <summary>The Metadata response.</summary>
public sealed record MetadataResponse(
    IReadOnlyList<KafkaBroker> Brokers, string? ClusterId, int Controller, IReadOnlyList<MetadataTopic> Topics, int ClusterRights)
    : IKafkaResponse
{
    /// <summary>The value of an authorized-operations field that the client did not request.</summary>
    public const int RightsNotRequested = int.MinValue;

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 3)
        {
            to.Int32(0);
        }

        to.Structs(Brokers, static (at, broker) =>
        {
            at.Int32(broker.Id);
            at.Text(broker.Host);
            at.Int32(broker.Port);
            if (at.Version >= 1)
            {
                at.Text(broker.Rack);
            }
        });
        if (to.Version >= 2)
        {
            to.Text(ClusterId);
        }

        if (to.Version >= 1)
        {
            to.Int32(Controller);
        }

        to.Structs(Topics, WriteTopic);
        if (to.Version is >= 8 and < 11)
        {
            to.Int32(ClusterRights);
        }

        to.EndStruct();
    }

    private static void WriteTopic(KafkaWriter to, MetadataTopic topic)
    {
        to.Error(topic.Error);
        to.Text(to.Version >= 12 ? topic.Name : topic.Name ?? "");
        if (to.Version >= 10)
        {
            to.Uuid(topic.Id);
        }

        if (to.Version >= 1)
        {
            to.Bool(topic.IsInternal);
        }

        to.Structs(topic.Partitions, WritePartition);
        if (to.Version >= 8)
        {
            to.Int32(topic.Rights);
        }
    }

    private static void WritePartition(KafkaWriter to, MetadataPartition partition)
    {
        to.Error(partition.Error);
        to.Int32(partition.Partition);
        to.Int32(partition.Leader);
        if (to.Version >= 7)
        {
            to.Int32(partition.LeaderEpoch);
        }

        to.Values(partition.Replicas, static (at, node) => at.Int32(node));
        to.Values(partition.InSync, static (at, node) => at.Int32(node));
        if (to.Version >= 5)
        {
            to.Values(partition.Offline, static (at, node) => at.Int32(node));
        }
    }
}
