namespace Walrus.Kafka;

/// <summary>A topic ID with a list of partitions. <c>Name</c> is sent only in ConsumerGroupDescribe responses.</summary>
public sealed record AssignedTopic(Guid Id, IReadOnlyList<int> Partitions, string Name = "");

/// <summary>The ConsumerGroupHeartbeat request (API key 68). A null field has not changed since the member's last request.</summary>
public sealed record ConsumerGroupHeartbeatRequest(string Group, string MemberId, int Epoch)
{
    /// <summary>The epoch with which a member joins.</summary>
    public const int JoinEpoch = 0;

    /// <summary>The epoch with which a member leaves.</summary>
    public const int LeaveEpoch = -1;

    /// <summary>The epoch with which a static member leaves, and keeps its partitions for one session timeout.</summary>
    public const int AwayEpoch = -2;

    /// <summary>The <c>group.instance.id</c> of a static member.</summary>
    public string? InstanceId { get; init; }

    /// <summary>The <c>client.rack</c>.</summary>
    public string? Rack { get; init; }

    /// <summary>How long the member may take to revoke partitions.</summary>
    public TimeSpan? RebalanceTimeout { get; init; }

    /// <summary>The subscribed topics.</summary>
    public IReadOnlyList<string>? Topics { get; init; }

    /// <summary>The subscription regex. An empty string removes the member's current regex.</summary>
    public string? Pattern { get; init; }

    /// <summary>The preferred assignor.</summary>
    public string? Assignor { get; init; }

    /// <summary>The partitions that the member consumes.</summary>
    public IReadOnlyList<AssignedTopic>? Owned { get; init; }

    /// <summary>Decodes the request body.</summary>
    public static ConsumerGroupHeartbeatRequest Read(ref KafkaReader from)
    {
        ConsumerGroupHeartbeatRequest request = new(from.Text(), from.Text(), from.Int32())
        {
            InstanceId = from.NullableText(),
            Rack = from.NullableText(),
            RebalanceTimeout = from.Int32() is >= 0 and var timeoutMs ? TimeSpan.FromMilliseconds(timeoutMs) : null,
            Topics = from.NullableValues(static (ref KafkaReader at) => at.Text()),
            Pattern = from.Version >= 1 ? from.NullableText() : null,
            Assignor = from.NullableText(),
            Owned = from.NullableStructs(static (ref KafkaReader at) =>
                new AssignedTopic(at.Uuid(), at.Values(static (ref KafkaReader item) => item.Int32()))),
        };
        from.EndStruct();
        return request;
    }
}

/// <summary>The ConsumerGroupHeartbeat response.</summary>
public sealed record ConsumerGroupHeartbeatResponse(KafkaError Error, string? Reason = null) : IKafkaResponse
{
    /// <summary>The member's ID.</summary>
    public string? MemberId { get; init; }

    /// <summary>The epoch for the member's next requests.</summary>
    public int Epoch { get; init; }

    /// <summary>The time until the next heartbeat.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>The partitions that the member may consume. Null if the member already has this assignment.</summary>
    public IReadOnlyList<AssignedTopic>? Assignment { get; init; }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Text(Reason);
        to.Text(MemberId);
        to.Int32(Epoch);
        to.Int32((int)Interval.TotalMilliseconds);
        to.Int8(Assignment is null ? (sbyte)-1 : (sbyte)1);
        if (Assignment is not null)
        {
            to.Structs(Assignment, static (at, topic) =>
            {
                at.Uuid(topic.Id);
                at.Values(topic.Partitions, static (item, partition) => item.Int32(partition));
            });
            to.EndStruct();
        }

        to.EndStruct();
    }
}
