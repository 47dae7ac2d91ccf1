namespace Walrus.Kafka;

/// <summary>A group whose positions are asked for.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Topics">Null for all that it has.</param>
public sealed record GroupPositionsQuery(string Group, IReadOnlyList<TopicPartitions>? Topics);

/// <summary>OffsetFetch (9).</summary>
/// <param name="Groups">One before version 8.</param>
public sealed record OffsetFetchRequest(IReadOnlyList<GroupPositionsQuery> Groups) : IKafkaRequest
{
    /// <summary>Reads the fields.</summary>
    public static OffsetFetchRequest Read(ref KafkaReader from)
    {
        GroupPositionsQuery[] groups = from.Version < 8
            ? [new GroupPositionsQuery(from.Text(), from.NullableStructs(TopicPartitions.Read))]
            : from.Structs(static (ref KafkaReader at) =>
            {
                string group = at.Text();
                if (at.Version >= 9)
                {
                    _ = at.NullableText();
                    _ = at.Int32();
                }

                return new GroupPositionsQuery(group, at.NullableStructs(TopicPartitions.Read));
            });
        if (from.Version >= 7)
        {
            _ = from.Bool(); // Without transactions every position is stable.
        }

        from.EndStruct();
        return new OffsetFetchRequest(groups);
    }

    /// <summary>Writes the fields in version 8 or later: those before have no list of groups.</summary>
    public void Write(KafkaWriter to)
    {
        to.Structs(Groups, static (at, query) =>
        {
            at.Text(query.Group);
            if (at.Version >= 9)
            {
                at.Text(null);
                at.Int32(-1);
            }

            at.Structs(query.Topics, static (inner, topic) =>
            {
                inner.Text(topic.Topic);
                inner.Values(topic.Partitions, static (place, partition) => place.Int32(partition));
            });
        });
        to.Bool(false);
        to.EndStruct();
    }
}

/// <summary>A group's positions.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Error">For the whole group.</param>
/// <param name="Topics">Offset -1 where nothing was committed, without an error.</param>
public sealed record GroupPositions(string Group, KafkaError Error, IReadOnlyList<TopicItems<CommittedPosition>> Topics);

/// <summary>The answer to OffsetFetch.</summary>
/// <param name="Groups">One for each that was asked for.</param>
public sealed record OffsetFetchAnswer(IReadOnlyList<GroupPositions> Groups) : IKafkaAnswer
{
    /// <summary>Reads the fields of version 8 or later, as a client does.</summary>
    public static OffsetFetchAnswer Read(ref KafkaReader from)
    {
        _ = from.Int32();
        OffsetFetchAnswer answer = new(from.Structs(static (ref KafkaReader at) =>
        {
            string group = at.Text();
            TopicItems<CommittedPosition>[] topics = TopicItems<CommittedPosition>.ReadAll(ref at, ReadPosition);
            return new GroupPositions(group, (KafkaError)at.Int16(), topics);
        }));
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
            // Version 1 has no group error. Without an error on each partition, -1 would mean "nothing committed".
            WriteTopics(to, Groups[0].Topics, to.Version < 2 ? Groups[0].Error : KafkaError.None);
            if (to.Version >= 2)
            {
                to.Error(Groups[0].Error);
            }
        }

        to.EndStruct();
    }

    private static CommittedPosition ReadPosition(ref KafkaReader from)
    {
        CommittedPosition position = new(from.Int32(), from.Int64(), from.Int32(), from.NullableText());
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
