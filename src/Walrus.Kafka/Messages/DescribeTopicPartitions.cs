namespace Walrus.Kafka;

/// <summary>A pagination cursor: the topic and partition at which a page of results starts.</summary>
public sealed record PartitionCursor(string Topic, int Partition);

/// <summary>The DescribeTopicPartitions request (API key 75). An empty list means all topics.</summary>
public sealed record DescribeTopicPartitionsRequest(IReadOnlyList<string> Topics, int Limit, PartitionCursor? Cursor)
{
    /// <summary>Kafka's <c>max.request.partition.size.limit</c>.</summary>
    private const int LimitMax = 2_000;

    /// <summary>Decodes the request body.</summary>
    public static DescribeTopicPartitionsRequest Read(ref KafkaReader from)
    {
        DescribeTopicPartitionsRequest request = new(
            from.Structs(static (ref KafkaReader at) => at.Text()), from.Int32(), from.Int8() < 0 ? null : new(from.Text(), from.Int32()));
        if (request.Cursor is not null)
        {
            from.EndStruct();
        }

        from.EndStruct();
        return request;
    }

    /// <summary>Returns the Metadata request that fetches the data for this request.</summary>
    public MetadataRequest ToMetadata() => new(
        Topics.Count == 0
            ? null : [.. Topics.Distinct(StringComparer.Ordinal).Where(IsDue).Select(static name => new TopicReference(Guid.Empty, name))],
        MayCreate: false,
        WantsClusterRights: false,
        WantsTopicRights: true);

    /// <summary>Builds the requested page of results from the response to <see cref="ToMetadata"/>.</summary>
    public DescribeTopicPartitionsResponse PageOf(MetadataResponse metadata)
    {
        List<MetadataTopic> page = [];
        int room = Math.Clamp(Limit, 1, LimitMax);
        foreach (MetadataTopic topic in metadata.Topics.Where(topic => IsDue(topic.Name!))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            int first = topic.Name == Cursor?.Topic ? Math.Clamp(Cursor!.Partition, 0, topic.Partitions.Count) : 0;
            int count = Math.Min(topic.Partitions.Count - first, room);
            if (room > 0)
            {
                page.Add(topic with { Partitions = [.. topic.Partitions.Skip(first).Take(count)] });
            }

            if (room == 0 || first + count < topic.Partitions.Count)
            {
                return new DescribeTopicPartitionsResponse(page, new PartitionCursor(topic.Name!, first + count));
            }

            room -= count;
        }

        return new DescribeTopicPartitionsResponse(page, Next: null);
    }

    private bool IsDue(string topic) => string.CompareOrdinal(topic, Cursor?.Topic) >= 0;
}

/// <summary>The DescribeTopicPartitions response.</summary>
public sealed record DescribeTopicPartitionsResponse(IReadOnlyList<MetadataTopic> Topics, PartitionCursor? Next) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Topics, static (at, topic) =>
        {
            at.Error(topic.Error);
            at.Text(topic.Name);
            at.Uuid(topic.Id);
            at.Bool(topic.IsInternal);
            at.Structs(topic.Partitions, WritePartition);
            at.Int32(topic.Rights);
        });
        to.Int8(Next is null ? (sbyte)-1 : (sbyte)1);
        if (Next is not null)
        {
            to.Text(Next.Topic);
            to.Int32(Next.Partition);
            to.EndStruct();
        }

        to.EndStruct();
    }

    private static void WritePartition(KafkaWriter to, MetadataPartition partition)
    {
        to.Error(partition.Error);
        to.Int32(partition.Partition);
        to.Int32(partition.Leader);
        to.Int32(partition.LeaderEpoch);

        // The two empty lists are the eligible leader replicas (ELR) and the last known ELR of KIP-966, which Walrus does not have.
        foreach (IReadOnlyList<int> nodes in (IReadOnlyList<int>[])[partition.Replicas, partition.InSync, [], [], partition.Offline])
        {
            to.Values(nodes, static (at, node) => at.Int32(node));
        }
    }
}
