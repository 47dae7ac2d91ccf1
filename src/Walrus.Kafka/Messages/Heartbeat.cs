namespace Walrus.Kafka;

/// <summary>How a member names itself.</summary>
/// <param name="MemberId">As the broker gave it; empty for none.</param>
/// <param name="InstanceId">Of a static member.</param>
/// <param name="Generation">The generation that it takes part in; -1 from outside of the group.</param>
public readonly record struct MemberReference(string MemberId, string? InstanceId, int Generation);

/// <summary>Heartbeat (12).</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Member">The member that is alive.</param>
public sealed record HeartbeatRequest(string Group, MemberReference Member)
{
    /// <summary>Reads the fields.</summary>
    public static HeartbeatRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        int generation = from.Int32();
        HeartbeatRequest request = new(group, new MemberReference(from.Text(), from.Version >= 3 ? from.NullableText() : null, generation));
        from.EndStruct();
        return request;
    }
}

/// <summary>The answer to Heartbeat.</summary>
/// <param name="Error">RebalanceInProgress asks the member to join again.</param>
public sealed record HeartbeatAnswer(KafkaError Error) : IKafkaAnswer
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
