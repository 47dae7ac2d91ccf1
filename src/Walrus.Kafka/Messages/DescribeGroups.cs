namespace Walrus.Kafka;

/// <summary>DescribeGroups (15).</summary>
/// <param name="Groups">Their names.</param>
/// <param name="WantsRights">The client asks for what it may do with them.</param>
public sealed record DescribeGroupsRequest(IReadOnlyList<string> Groups, bool WantsRights) : IKafkaRequest
{
    /// <summary>Reads the fields.</summary>
    public static DescribeGroupsRequest Read(ref KafkaReader from)
    {
        DescribeGroupsRequest request = new(from.Values(static (ref KafkaReader at) => at.Text()), from.Version >= 3 && from.Bool());
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Values(Groups, static (at, group) => at.Text(group));
        if (to.Version >= 3)
        {
            to.Bool(WantsRights);
        }

        to.EndStruct();
    }
}

/// <summary>A member as tools see it.</summary>
/// <param name="MemberId">Its id.</param>
/// <param name="InstanceId">Of a static member.</param>
/// <param name="ClientId">What the client calls itself.</param>
/// <param name="Host">Where it comes from.</param>
/// <param name="Metadata">For the chosen protocol; empty while the group is being balanced.</param>
/// <param name="Assignment">What it reads; empty while the group is being balanced.</param>
public sealed record DescribedMember(
    string MemberId, string? InstanceId, string ClientId, string Host, ReadOnlyMemory<byte> Metadata, ReadOnlyMemory<byte> Assignment);

/// <summary>A group as tools see it.</summary>
/// <param name="Error">None also for a group that is not there: its state is <c>Dead</c> then.</param>
/// <param name="Group">Its name.</param>
/// <param name="State">Kafka's name for it.</param>
/// <param name="ProtocolType">Such as <c>consumer</c>.</param>
/// <param name="Protocol">Empty while the group is being balanced.</param>
/// <param name="Members">All of them.</param>
/// <param name="Rights"><see cref="MetadataAnswer.RightsNotAsked"/> when the client did not ask.</param>
public sealed record DescribedGroup(
    KafkaError Error, string Group, string State, string ProtocolType, string Protocol, IReadOnlyList<DescribedMember> Members, int Rights);

/// <summary>The answer to DescribeGroups.</summary>
/// <param name="Groups">One for each that was asked for.</param>
public sealed record DescribeGroupsAnswer(IReadOnlyList<DescribedGroup> Groups) : IKafkaAnswer
{
    /// <summary>Reads the fields, as a client does. What members have said and got are slices of the answer.</summary>
    public static DescribeGroupsAnswer Read(ref KafkaReader from)
    {
        if (from.Version >= 1)
        {
            _ = from.Int32();
        }

        DescribeGroupsAnswer answer = new(from.Structs(static (ref KafkaReader at) => new DescribedGroup(
            (KafkaError)at.Int16(), at.Text(), at.Text(), at.Text(), at.Text(), at.Structs(ReadMember), at.Version >= 3 ? at.Int32() : MetadataAnswer.RightsNotAsked)));
        from.EndStruct();
        return answer;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        to.Structs(Groups, static (at, group) =>
        {
            at.Error(group.Error);
            at.Text(group.Group);
            at.Text(group.State);
            at.Text(group.ProtocolType);
            at.Text(group.Protocol);
            at.Structs(group.Members, WriteMember);
            if (at.Version >= 3)
            {
                at.Int32(group.Rights);
            }
        });
        to.EndStruct();
    }

    private static DescribedMember ReadMember(ref KafkaReader from) =>
        new(from.Text(), from.Version >= 4 ? from.NullableText() : null, from.Text(), from.Text(), from.Bytes(), from.Bytes());

    private static void WriteMember(KafkaWriter to, DescribedMember member)
    {
        to.Text(member.MemberId);
        if (to.Version >= 4)
        {
            to.Text(member.InstanceId);
        }

        to.Text(member.ClientId);
        to.Text(member.Host);
        to.Bytes(member.Metadata.Span);
        to.Bytes(member.Assignment.Span);
    }
}
