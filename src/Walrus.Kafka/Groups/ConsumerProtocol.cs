namespace Walrus.Kafka.Groups;

/// <summary>Parses the member metadata of the <c>consumer</c> protocol type. Clients write it, so it can be malformed.</summary>
public static class ConsumerProtocol
{
    /// <summary>The protocol type of consumers. Kafka Connect, for example, uses another one.</summary>
    public const string Type = "consumer";

    /// <summary>Returns the subscribed topics, or none if the metadata is malformed.</summary>
    public static string[] SubscriptionOf(ReadOnlyMemory<byte> metadata)
    {
        KafkaReader from = new(metadata, version: 0, isFlexible: false);
        _ = from.Int16();
        string[] topics = from.Values(static (ref KafkaReader at) => at.Text());
        return from.IsBroken ? [] : topics;
    }

    /// <summary>Returns the assigned partitions, or none for another protocol type or a malformed assignment.</summary>
    public static TopicPartitions[] AssignmentOf(string protocolType, ReadOnlyMemory<byte> assignment)
    {
        KafkaReader from = new(assignment, version: 0, isFlexible: false);
        _ = from.Int16();
        TopicPartitions[] topics = protocolType == Type ? from.Structs(TopicPartitions.Read) : [];
        return from.IsBroken ? [] : topics;
    }
}
