namespace Walrus.Kafka;

/// <summary>A group in an OffsetFetch request. A null topic list requests all its offsets.</summary>
public sealed record GroupPositionsQuery(string Group, IReadOnlyList<TopicPartitions>? Topics)
{
    /// <summary>The KIP-848 member that sent the request. Null if the request names no member.</summary>
    public MemberReference? Member { get; init; }
}

/// <summary>The OffsetFetch request (API key 9). Before version 8 it has exactly one group.</summary>
public sealed record OffsetFetchRequest(IReadOnlyList<GroupPositionsQuery> Groups) : IKafkaRequest
{
    /// <summary>Whether a partition with offsets in an open transaction must return UNSTABLE_OFFSET_COMMIT.</summary>
    public bool RequiresStable { get; init; }

    /// <summary>Decodes the request body.</summary>
    public static OffsetFetchRequest Read(ref KafkaReader from)
    {
        GroupPositionsQuery[] groups = from.Version < 8
            ? [new GroupPositionsQuery(from.Text(), from.NullableStructs(TopicPartitions.Read))]
            : from.Structs(static (ref KafkaReader at) =>
            {
                string group = at.Text();
                (string? member, int epoch) = at.Version >= 9 ? (at.NullableText(), at.Int32()) : (null, -1);
                return new GroupPositionsQuery(group, at.NullableStructs(TopicPartitions.Read))
                {
                    Member = member is { Length: > 0 } && epoch >= 0 ? new MemberReference(member, null, epoch) : null,
                };
            });
        OffsetFetchRequest request = new(groups) { RequiresStable = from.Version >= 7 && from.Bool() };
        from.EndStruct();
        return request;
    }

    /// <summary>Encodes the request body. Supports only version 8 and later.</summary>
    public void Write(KafkaWriter to)
    {
        to.Structs(Groups, static (at, query) =>
        {
            at.Text(query.Group);
            if (at.Version >= 9)
            {
                at.Text(query.Member?.MemberId);
                at.Int32(query.Member?.Generation ?? -1);
            }

            at.Structs(query.Topics, TopicPartitions.Write);
        });
        to.Bool(RequiresStable);
        to.EndStruct();
    }
}

/// <summary>The OffsetFetch result for one group. A partition without a committed offset has offset -1 and no error.</summary>
public sealed record GroupPositions(string Group, KafkaError Error, IReadOnlyList<TopicItems<CommittedPosition>> Topics);

/// <summary>The OffsetFetch response.</summary>
public sealed record OffsetFetchResponse(IReadOnlyList<GroupPositions> Groups) : IKafkaResponse
{
    /// <summary>Decodes the response body. Below version 8, it contains no group name.</summary>
    public static OffsetFetchResponse Read(ref KafkaReader from)
    {
        if (from.Version >= 3)
        {
            _ = from.Int32();
        }

        OffsetFetchResponse answer = new(from.Version >= 8 ? from.Structs(ReadGroup) : [ReadGroup(ref from)]);
        from.EndStruct();
        return answer;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 3)
        {
            to.Int32(0);
        }

        if (to.Version >= 8)
        {
            to.Structs(Groups, static (at, group) =>
            {
                at.Text(group.Group);
                WriteTopics(at, group.Topics, KafkaError.None);
                at.Error(group.Error);
            });
        }
        else
        {
            // Version 1 has no group-level error field, so each partition carries the error. Otherwise the client would take the offset -1
            // to mean that nothing is committed.
            WriteTopics(to, Groups[0].Topics, to.Version < 2 ? Groups[0].Error : KafkaError.None);
            if (to.Version >= 2)
            {
                to.Error(Groups[0].Error);
            }
        }

        to.EndStruct();
    }

    private static GroupPositions ReadGroup(ref KafkaReader from)
    {
        string group = from.Version >= 8 ? from.Text() : "";
        TopicItems<CommittedPosition>[] topics = TopicItems<CommittedPosition>.ReadAll(ref from, ReadPosition);
        return new GroupPositions(group, from.Version >= 2 ? (KafkaError)from.Int16() : KafkaError.None, topics);
    }

    private static CommittedPosition ReadPosition(ref KafkaReader from)
    {
        CommittedPosition position = new(from.Int32(), from.Int64(), from.Version >= 5 ? from.Int32() : -1, from.NullableText());
        return position with { Error = (KafkaError)from.Int16() };
    }

    private static void WriteTopics(
        KafkaWriter to, IReadOnlyList<TopicItems<CommittedPosition>> topics, KafkaError error) => to.Topics(topics, (at, position) =>
    {
        at.Int32(position.Partition);
        at.Int64(position.Offset);
        if (at.Version >= 5)
        {
            at.Int32(position.LeaderEpoch);
        }

        at.Text(position.Metadata);
        at.Error(error == KafkaError.None ? position.Error : error);
    });
}
