namespace Walrus.Kafka;

/// <summary>A member in a LeaveGroup request. The member ID may be empty if the instance ID is set.</summary>
public readonly record struct LeavingMember(string MemberId, string? InstanceId);

/// <summary>The LeaveGroup request (API key 13). Before version 3 it has exactly one member.</summary>
public sealed record LeaveGroupRequest(string Group, IReadOnlyList<LeavingMember> Members)
{
    /// <summary>Decodes the request body.</summary>
    public static LeaveGroupRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        LeaveGroupRequest request = new(
            group,
            from.Version < 3 ? [new LeavingMember(from.Text(), null)] : from.Structs(static (ref KafkaReader at) =>
            {
                LeavingMember member = new(at.Text(), at.NullableText());
                if (at.Version >= 5)
                {
                    _ = at.NullableText();
                }

                return member;
            }));
        from.EndStruct();
        return request;
    }
}

/// <summary>The LeaveGroup result for one member.</summary>
public readonly record struct LeftMember(LeavingMember Member, KafkaError Error);

/// <summary>The LeaveGroup response.</summary>
public sealed record LeaveGroupResponse(KafkaError Error, IReadOnlyList<LeftMember> Members) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        to.Error(to.Version >= 3 || Error != KafkaError.None || Members.Count == 0 ? Error : Members[0].Error);
        if (to.Version >= 3)
        {
            to.Structs(Members, static (at, left) =>
            {
                at.Text(left.Member.MemberId);
                at.Text(left.Member.InstanceId);
                at.Error(left.Error);
            });
        }

        to.EndStruct();
    }
}
