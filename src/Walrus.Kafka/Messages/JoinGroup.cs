namespace Walrus.Kafka;

/// <summary>An assignment protocol that a member supports, such as <c>range</c>, with its opaque subscription metadata.</summary>
public readonly record struct GroupProtocol(string Name, ReadOnlyMemory<byte> Metadata);

/// <summary>The JoinGroup request (API key 11). The member ID is empty on the first join. Protocols are in order of preference.</summary>
public sealed record JoinGroupRequest(
    string Group,
    TimeSpan SessionTimeout,
    TimeSpan RebalanceTimeout,
    string MemberId,
    string? InstanceId,
    string ProtocolType,
    IReadOnlyList<GroupProtocol> Protocols)
{
    /// <summary>Decodes the request body.</summary>
    public static JoinGroupRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        TimeSpan session = TimeSpan.FromMilliseconds(from.Int32());
        JoinGroupRequest request = new(
            group,
            session,
            // Version 0 uses the session timeout as the rebalance timeout.
            from.Version >= 1 ? TimeSpan.FromMilliseconds(from.Int32()) : session,
            from.Text(),
            from.Version >= 5 ? from.NullableText() : null,
            from.Text(),
            from.Structs(static (ref KafkaReader at) => new GroupProtocol(at.Text(), at.Bytes())));
        if (from.Version >= 8)
        {
            _ = from.NullableText();
        }

        from.EndStruct();
        return request;
    }
}

/// <summary>A member and its subscription metadata, as sent to the group leader.</summary>
public readonly record struct JoinedMember(string MemberId, string? InstanceId, ReadOnlyMemory<byte> Metadata);

/// <summary>The JoinGroup response.</summary>
public sealed record JoinGroupResponse(KafkaError Error) : IKafkaResponse
{
    /// <summary>The generation ID, or -1 on error.</summary>
    public int Generation { get; init; } = -1;

    /// <summary>The group's protocol type, or null on error.</summary>
    public string? ProtocolType { get; init; }

    /// <summary>The selected assignment protocol, or null on error.</summary>
    public string? Protocol { get; init; }

    /// <summary>The group leader's member ID, or empty on error.</summary>
    public string Leader { get; init; } = "";

    /// <summary>Tells a restarted static leader to keep the existing assignment (KIP-814).</summary>
    public bool SkipsAssignment { get; init; }

    /// <summary>The member's ID. Also set with MEMBER_ID_REQUIRED.</summary>
    public string MemberId { get; init; } = "";

    /// <summary>All members. Only the group leader receives them.</summary>
    public IReadOnlyList<JoinedMember> Members { get; init; } = [];

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 2)
        {
            to.Int32(0);
        }

        to.Error(Error);
        to.Int32(Generation);
        if (to.Version >= 7)
        {
            to.Text(ProtocolType);
        }

        to.Text(to.Version >= 7 ? Protocol : Protocol ?? "");
        to.Text(Leader);
        if (to.Version >= 9)
        {
            to.Bool(SkipsAssignment);
        }

        to.Text(MemberId);
        to.Structs(Members, static (at, member) =>
        {
            at.Text(member.MemberId);
            if (at.Version >= 5)
            {
                at.Text(member.InstanceId);
            }

            at.Bytes(member.Metadata.Span);
        });
        to.EndStruct();
    }
}
