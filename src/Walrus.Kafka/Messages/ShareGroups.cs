namespace Walrus.Kafka;

/// <summary>
/// The ShareGroupHeartbeat request (API key 76). A null field has not changed. The response has the layout of
/// <see cref="ConsumerGroupHeartbeatResponse"/>.
/// </summary>
public sealed record ShareGroupHeartbeatRequest(string Group, string MemberId, int Epoch, string? Rack, IReadOnlyList<string>? Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static ShareGroupHeartbeatRequest Read(ref KafkaReader from)
    {
        ShareGroupHeartbeatRequest request =
            new(from.Text(), from.Text(), from.Int32(), from.NullableText(), from.NullableValues(static (ref at) => at.Text()));
        from.EndStruct();
        return request;
    }
}

/// <summary>The ShareGroupDescribe request (API key 77).</summary>
public sealed record ShareGroupDescribeRequest(IReadOnlyList<string> Groups, bool WantsRights) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static ShareGroupDescribeRequest Read(ref KafkaReader from)
    {
        (IReadOnlyList<string> groups, bool wantsRights) = ConsumerGroupDescribeRequest.Read(ref from);
        return new(groups, wantsRights);
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to) => new ConsumerGroupDescribeRequest(Groups, WantsRights).Write(to);
}

/// <summary>The ShareGroupDescribe response. Its members have fewer fields than those of a consumer group.</summary>
public sealed record ShareGroupDescribeResponse(IReadOnlyList<DescribedConsumerGroup> Groups) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static ShareGroupDescribeResponse Read(ref KafkaReader from) =>
        new(ConsumerGroupDescribeResponse.Read(ref from, ReadMember).Groups);

    /// <inheritdoc/>
    public void Write(KafkaWriter to) => new ConsumerGroupDescribeResponse(Groups).Write(to, static (at, member) =>
    {
        at.Text(member.MemberId);
        at.Text(member.Rack);
        at.Int32(member.Epoch);
        at.Text(member.ClientId);
        at.Text(member.Host);
        at.Values(member.Topics, static (item, topic) => item.Text(topic));
        ConsumerGroupDescribeResponse.WriteTopics(at, member.Assignment);
    });

    private static DescribedConsumer ReadMember(ref KafkaReader from) => new(
        from.Text(), InstanceId: null, from.NullableText(), from.Int32(), from.Text(), from.Text(),
        from.Values(static (ref at) => at.Text()), Pattern: null, ConsumerGroupDescribeResponse.ReadTopics(ref from), [], IsClassic: false);
}
