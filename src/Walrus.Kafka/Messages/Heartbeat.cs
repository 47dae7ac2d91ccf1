namespace Walrus.Kafka;

/// <summary>Identifies a group member in a request. A standalone consumer sends an empty member ID and generation -1.</summary>
public readonly record struct MemberReference(string MemberId, string? InstanceId, int Generation);

/// <summary>The Heartbeat request (API key 12).</summary>
public sealed record HeartbeatRequest(string Group, MemberReference Member)
{
    /// <summary>Decodes the request body.</summary>
    public static HeartbeatRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        int generation = from.Int32();
        HeartbeatRequest request = new(group, new MemberReference(from.Text(), from.Version >= 3 ? from.NullableText() : null, generation));
        from.EndStruct();
        return request;
    }
}

/// <summary>The Heartbeat response. REBALANCE_IN_PROGRESS tells the member to rejoin.</summary>
public sealed record HeartbeatResponse(KafkaError Error) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        // Kafka never returns COORDINATOR_LOAD_IN_PROGRESS here, and the Java consumer treats it as unexpected.
        to.Error(Error == KafkaError.CoordinatorLoading ? KafkaError.CoordinatorNotAvailable : Error);
        to.EndStruct();
    }
}
