namespace Walrus.Kafka;

/// <summary>A position that is to be kept.</summary>
/// <param name="Partition">From 0.</param>
/// <param name="Offset">The next offset that the group reads.</param>
/// <param name="LeaderEpoch">Of the last record read; -1 when the client does not say.</param>
/// <param name="Metadata">The client's own text beside it.</param>
public readonly record struct CommittedPosition(int Partition, long Offset, int LeaderEpoch, string? Metadata)
{
    /// <summary>In an OffsetFetch response: why this partition has no offset.</summary>
    public KafkaError Error { get; init; }
}

/// <summary>OffsetCommit (8).</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Member">The member that commits; generation -1 from outside of the group.</param>
/// <param name="Topics">The positions.</param>
public sealed record OffsetCommitRequest(string Group, MemberReference Member, IReadOnlyList<TopicItems<CommittedPosition>> Topics)
    : IKafkaRequest
{
    /// <summary>Reads the fields.</summary>
    public static OffsetCommitRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        int generation = from.Int32();
        MemberReference member = new(from.Text(), from.Version >= 7 ? from.NullableText() : null, generation);
        if (from.Version < 5)
        {
            _ = from.Int64(); // How long to keep it: Kafka does not look at it any more.
        }

        OffsetCommitRequest request = new(group, member, TopicItems<CommittedPosition>.ReadAll(ref from, static (ref KafkaReader at) =>
            new CommittedPosition(at.Int32(), at.Int64(), at.Version >= 6 ? at.Int32() : -1, at.NullableText())));
        from.EndStruct();
        return request;
    }

    /// <summary>Writes the fields, as a client does.</summary>
    public void Write(KafkaWriter to)
    {
        to.Text(Group);
        to.Int32(Member.Generation);
        to.Text(Member.MemberId);
        if (to.Version >= 7)
        {
            to.Text(Member.InstanceId);
        }

        if (to.Version < 5)
        {
            to.Int64(-1); // As long as the broker keeps positions.
        }

        to.Topics(Topics, static (at, position) =>
        {
            at.Int32(position.Partition);
            at.Int64(position.Offset);
            if (at.Version >= 6)
            {
                at.Int32(position.LeaderEpoch);
            }

            at.Text(position.Metadata);
        });
        to.EndStruct();
    }
}

/// <summary>The answer to OffsetCommit.</summary>
/// <param name="Topics">What became of each position.</param>
public sealed record OffsetCommitAnswer(IReadOnlyList<TopicItems<PartitionError>> Topics) : IKafkaAnswer
{
    /// <summary>Reads the fields, as a client does.</summary>
    public static OffsetCommitAnswer Read(ref KafkaReader from)
    {
        if (from.Version >= 3)
        {
            _ = from.Int32();
        }

        OffsetCommitAnswer answer = new(TopicItems<PartitionError>.ReadAll(ref from, static (ref KafkaReader at) => new PartitionError(at.Int32(), (KafkaError)at.Int16())));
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

        to.Errors(Topics);
        to.EndStruct();
    }
}
