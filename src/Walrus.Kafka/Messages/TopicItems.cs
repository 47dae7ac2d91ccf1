namespace Walrus.Kafka;

/// <summary>A topic name with one item per partition, as used by most requests and responses.</summary>
public sealed record TopicItems<T>(string Topic, IReadOnlyList<T> Partitions)
{
    internal static TopicItems<T>[] ReadAll(ref KafkaReader from, ReadItem<T> read) => ReadAllOrNull(ref from, read) ?? [];

    internal static TopicItems<T>[]? ReadAllOrNull(ref KafkaReader from, ReadItem<T> read) =>
        from.NullableStructs((ref KafkaReader at) => new TopicItems<T>(at.Text(), at.Structs(read)));
}

/// <summary>A topic name with a list of partition numbers.</summary>
public sealed record TopicPartitions(string Topic, IReadOnlyList<int> Partitions)
{
    internal static TopicPartitions Read(ref KafkaReader from) => new(from.Text(), from.Values(static (ref KafkaReader at) => at.Int32()));

    internal static void Write(KafkaWriter to, TopicPartitions topic)
    {
        to.Text(topic.Topic);
        to.Values(topic.Partitions, static (at, partition) => at.Int32(partition));
    }
}

/// <summary>A partition number with its error code.</summary>
public readonly record struct PartitionError(int Partition, KafkaError Error);

/// <summary>Writes topics in the shape of <see cref="TopicItems{T}"/>.</summary>
internal static class TopicItemsWriter
{
    public static void Topics<T>(this KafkaWriter to, IReadOnlyCollection<TopicItems<T>> topics, WriteItem<T> write) =>
        to.Structs(topics, (at, topic) =>
        {
            at.Text(topic.Topic);
            at.Structs(topic.Partitions, write);
        });

    /// <summary>Writes topics whose partitions carry only an error code.</summary>
    public static void Errors(this KafkaWriter to, IReadOnlyCollection<TopicItems<PartitionError>> topics) =>
        to.Topics(topics, static (at, partition) =>
        {
            at.Int32(partition.Partition);
            at.Error(partition.Error);
        });
}
