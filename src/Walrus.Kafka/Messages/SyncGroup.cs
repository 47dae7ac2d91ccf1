namespace Walrus.Kafka;

/// <summary>What a member is to read; the broker does not look into it.</summary>
/// <param name="MemberId">The member.</param>
/// <param name="Assignment">The leader's bytes.</param>
public readonly record struct MemberAssignment(string MemberId, ReadOnlyMemory<byte> Assignment);

/// <summary>SyncGroup (14).</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Member">The member that asks.</param>
/// <param name="ProtocolType">Null when the client does not say.</param>
/// <param name="Protocol">Null when the client does not say.</param>
/// <param name="ChecksProtocol">From version 5 on both have to be there.</param>
/// <param name="Assignments">From the group's leader; empty from the others.</param>
public sealed record SyncGroupRequest(
    string Group, MemberReference Member, string? ProtocolType, string? Protocol, bool ChecksProtocol, IReadOnlyList<MemberAssignment> Assignments)
{
    /// <summary>Reads the fields.</summary>
    public static SyncGroupRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        int generation = from.Int32();
        SyncGroupRequest request = new(
            group,
            new MemberReference(from.Text(), from.Version >= 3 ? from.NullableText() : null, generation),
            from.Version >= 5 ? from.NullableText() : null,
            from.Version >= 5 ? from.NullableText() : null,
            from.Version >= 5,
            from.Structs(static (ref KafkaReader at) => new MemberAssignment(at.Text(), at.Bytes())));
        from.EndStruct();
        return request;
    }
}

/// <summary>The answer to SyncGroup.</summary>
/// <param name="Error">None when there are assignments.</param>
/// <param name="ProtocolType">Of the group; null beside an error.</param>
/// <param name="Protocol">Of the group; null beside an error.</param>
/// <param name="Assignment">What the member is to read.</param>
public sealed record SyncGroupAnswer(KafkaError Error, string? ProtocolType, string? Protocol, ReadOnlyMemory<byte> Assignment) : IKafkaAnswer
{
    /// <summary>An answer without an assignment.</summary>
    public static SyncGroupAnswer Failed(KafkaError error) => new(error, null, null, default);

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        // Kafka never returns COORDINATOR_LOAD_IN_PROGRESS here, and the Java consumer's poll() would throw.
        to.Error(Error == KafkaError.CoordinatorLoading ? KafkaError.CoordinatorNotAvailable : Error);
        if (to.Version >= 5)
        {
            to.Text(ProtocolType);
            to.Text(Protocol);
        }

        to.Bytes(Assignment.Span);
        to.EndStruct();
    }
}
