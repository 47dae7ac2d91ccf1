namespace Walrus.Kafka;

/// <summary>The ConsumerGroupDescribe request (API key 69).</summary>
public sealed record ConsumerGroupDescribeRequest(IReadOnlyList<string> Groups, bool WantsRights) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static ConsumerGroupDescribeRequest Read(ref KafkaReader from)
    {
        ConsumerGroupDescribeRequest request = new(from.Values(static (ref KafkaReader at) => at.Text()), from.Bool());
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Values(Groups, static (at, group) => at.Text(group));
        to.Bool(WantsRights);
        to.EndStruct();
    }
}

/// <summary>A member in a ConsumerGroupDescribe response.</summary>
public sealed record DescribedConsumer(
    string MemberId,
    string? InstanceId,
    string? Rack,
    int Epoch,
    string ClientId,
    string Host,
    IReadOnlyList<string> Topics,
    string? Pattern,
    IReadOnlyList<AssignedTopic> Assignment,
    IReadOnlyList<AssignedTopic> Target,
    bool IsClassic);

/// <summary>A group in a ConsumerGroupDescribe response.</summary>
public sealed record DescribedConsumerGroup(KafkaError Error, string Group)
{
    /// <summary>The group state: Empty, Assigning, Reconciling or Stable.</summary>
    public string State { get; init; } = "";

    /// <summary>The epoch of the group and of its target assignment.</summary>
    public int Epoch { get; init; }

    /// <summary>The assignor in use.</summary>
    public string Assignor { get; init; } = "";

    /// <summary>The members.</summary>
    public IReadOnlyList<DescribedConsumer> Members { get; init; } = [];

    /// <summary>The authorized-operations bit field.</summary>
    public int Rights { get; init; } = MetadataResponse.RightsNotRequested;
}

/// <summary>The ConsumerGroupDescribe response.</summary>
public sealed record ConsumerGroupDescribeResponse(IReadOnlyList<DescribedConsumerGroup> Groups) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static ConsumerGroupDescribeResponse Read(ref KafkaReader from) => Read(ref from, ReadMember);

    /// <inheritdoc/>
    public void Write(KafkaWriter to) => Write(to, WriteMember);

    internal static ConsumerGroupDescribeResponse Read(ref KafkaReader from, ReadItem<DescribedConsumer> readMember)
    {
        _ = from.Int32();
        ConsumerGroupDescribeResponse response = new(from.Structs((ref KafkaReader at) =>
        {
            (KafkaError error, _, string group) = ((KafkaError)at.Int16(), at.NullableText(), at.Text());
            (string state, int epoch, _) = (at.Text(), at.Int32(), at.Int32());
            return new DescribedConsumerGroup(error, group)
            {
                State = state, Epoch = epoch, Assignor = at.Text(), Members = at.Structs(readMember), Rights = at.Int32(),
            };
        }));
        from.EndStruct();
        return response;
    }

    internal void Write(KafkaWriter to, WriteItem<DescribedConsumer> writeMember)
    {
        to.Int32(0);
        to.Structs(Groups, (at, group) =>
        {
            at.Error(group.Error);
            at.Text(null);
            at.Text(group.Group);
            at.Text(group.State);
            at.Int32(group.Epoch);
            at.Int32(group.Epoch);
            at.Text(group.Assignor);
            at.Structs(group.Members, writeMember);
            at.Int32(group.Rights);
        });
        to.EndStruct();
    }

    private static DescribedConsumer ReadMember(ref KafkaReader from) => new(
        from.Text(),
        from.NullableText(),
        from.NullableText(),
        from.Int32(),
        from.Text(),
        from.Text(),
        from.Values(static (ref KafkaReader at) => at.Text()),
        from.NullableText(),
        ReadTopics(ref from),
        ReadTopics(ref from),
        IsClassic: from.Version >= 1 && from.Int8() == 0);

    internal static AssignedTopic[] ReadTopics(ref KafkaReader from)
    {
        AssignedTopic[] topics = from.Structs(static (ref KafkaReader at) =>
        {
            (Guid id, TopicPartitions topic) = (at.Uuid(), TopicPartitions.Read(ref at));
            return new AssignedTopic(id, topic.Partitions, topic.Topic);
        });
        from.EndStruct();
        return topics;
    }

    private static void WriteMember(KafkaWriter to, DescribedConsumer member)
    {
        to.Text(member.MemberId);
        to.Text(member.InstanceId);
        to.Text(member.Rack);
        to.Int32(member.Epoch);
        to.Text(member.ClientId);
        to.Text(member.Host);
        to.Values(member.Topics, static (at, topic) => at.Text(topic));
        to.Text(member.Pattern);
        WriteTopics(to, member.Assignment);
        WriteTopics(to, member.Target);
        if (to.Version >= 1)
        {
            to.Bool(!member.IsClassic);
        }
    }

    internal static void WriteTopics(KafkaWriter to, IReadOnlyList<AssignedTopic> topics)
    {
        to.Structs(topics, static (at, topic) =>
        {
            at.Uuid(topic.Id);
            TopicPartitions.Write(at, new TopicPartitions(topic.Name, topic.Partitions));
        });
        to.EndStruct();
    }
}
