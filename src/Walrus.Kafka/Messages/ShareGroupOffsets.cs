namespace Walrus.Kafka;

/// <summary>The DescribeShareGroupOffsets request (API key 90).</summary>
public sealed record DescribeShareGroupOffsetsRequest(IReadOnlyList<GroupPositionsQuery> Groups)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeShareGroupOffsetsRequest Read(ref KafkaReader from)
    {
        DescribeShareGroupOffsetsRequest request =
            new(from.Structs(static (ref at) => new GroupPositionsQuery(at.Text(), at.NullableStructs(TopicPartitions.Read))));
        from.EndStruct();
        return request;
    }
}

/// <summary>The AlterShareGroupOffsets request (API key 91).</summary>
public sealed record AlterShareGroupOffsetsRequest(string Group, IReadOnlyList<TopicItems<ShareOffset>> Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static AlterShareGroupOffsetsRequest Read(ref KafkaReader from)
    {
        AlterShareGroupOffsetsRequest request =
            new(from.Text(), TopicItems<ShareOffset>.ReadAll(ref from, static (ref at) => new ShareOffset(at.Int32(), at.Int64())));
        from.EndStruct();
        return request;
    }
}

/// <summary>The DeleteShareGroupOffsets request (API key 92).</summary>
public sealed record DeleteShareGroupOffsetsRequest(string Group, IReadOnlyList<string> Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static DeleteShareGroupOffsetsRequest Read(ref KafkaReader from)
    {
        DeleteShareGroupOffsetsRequest request = new(from.Text(), from.Structs(static (ref at) => at.Text()));
        from.EndStruct();
        return request;
    }
}

/// <summary>An error code with its message. The default value is a success.</summary>
public readonly record struct ShareOutcome(KafkaError Error, string? Reason = null)
{
    internal void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Text(Reason);
    }
}

/// <summary>A share group's start offset and lag in a partition. Each is -1 if unknown.</summary>
public readonly record struct ShareOffset(int Partition, long Start = -1, long Lag = -1, ShareOutcome Outcome = default);

/// <summary>A topic in the responses about share group offsets. Only a deletion has an outcome for the whole topic.</summary>
public sealed record ShareTopicOffsets(string Name, Guid Id, IReadOnlyList<ShareOffset> Partitions, ShareOutcome Outcome = default);

/// <summary>A group in a DescribeShareGroupOffsets response.</summary>
public sealed record ShareGroupOffsets(string Group, IReadOnlyList<ShareTopicOffsets> Topics, ShareOutcome Outcome = default);

/// <summary>The DescribeShareGroupOffsets response.</summary>
public sealed record DescribeShareGroupOffsetsResponse(IReadOnlyList<ShareGroupOffsets> Groups) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Groups, static (at, group) =>
        {
            at.Text(group.Group);
            at.Structs(group.Topics, static (item, topic) =>
            {
                item.Text(topic.Name);
                item.Uuid(topic.Id);
                item.Structs(topic.Partitions, WritePartition);
            });
            group.Outcome.Write(at);
        });
        to.EndStruct();
    }

    private static void WritePartition(KafkaWriter to, ShareOffset offset)
    {
        to.Int32(offset.Partition);
        to.Int64(offset.Start);
        to.Int32(-1); // No leader epoch.
        if (to.Version >= 1)
        {
            to.Int64(offset.Lag);
        }

        offset.Outcome.Write(to);
    }
}

/// <summary>The AlterShareGroupOffsets or DeleteShareGroupOffsets response.</summary>
public sealed record ChangeShareGroupOffsetsResponse(bool IsDeletion, ShareOutcome Outcome, IReadOnlyList<ShareTopicOffsets> Topics)
    : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        Outcome.Write(to);
        to.Structs(Topics, WriteTopic);
        to.EndStruct();
    }

    private void WriteTopic(KafkaWriter to, ShareTopicOffsets topic)
    {
        to.Text(topic.Name);
        to.Uuid(topic.Id);
        if (IsDeletion)
        {
            topic.Outcome.Write(to);
            return;
        }

        to.Structs(topic.Partitions, static (at, offset) =>
        {
            at.Int32(offset.Partition);
            offset.Outcome.Write(at);
        });
    }
}
