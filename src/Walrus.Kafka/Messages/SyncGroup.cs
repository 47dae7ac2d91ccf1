namespace Walrus.Kafka;

/// <summary>The opaque assignment that the group leader computed for one member.</summary>
public readonly record struct MemberAssignment(string MemberId, ReadOnlyMemory<byte> Assignment);

/// <summary>
/// The SyncGroup request (API key 14). Only the group leader sends assignments. <c>ChecksProtocol</c> is true from version 5, which
/// requires the protocol type and name.
/// </summary>
public sealed record SyncGroupRequest(
    string Group,
    MemberReference Member,
    string? ProtocolType,
    string? Protocol,
    bool ChecksProtocol,
    IReadOnlyList<MemberAssignment> Assignments)
{
    /// <summary>Decodes the request body.</summary>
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

/// <summary>The SyncGroup response.</summary>
public sealed record SyncGroupResponse(KafkaError Error, string? ProtocolType, string? Protocol, ReadOnlyMemory<byte> Assignment)
    : IKafkaResponse
{
    /// <summary>Creates an error response.</summary>
    public static SyncGroupResponse Failed(KafkaError error) => new(error, null, null, default);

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
