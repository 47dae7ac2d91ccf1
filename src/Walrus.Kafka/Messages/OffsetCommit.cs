namespace Walrus.Kafka;

/// <summary>
/// A partition's committed offset, which is the next offset to read. <c>LeaderEpoch</c> is -1 if the client did not send one.
/// </summary>
public readonly record struct CommittedPosition(int Partition, long Offset, int LeaderEpoch, string? Metadata)
{
    /// <summary>The partition's error code. Used only in OffsetFetch responses.</summary>
    public KafkaError Error { get; init; }
}

/// <summary>The OffsetCommit request (API key 8).</summary>
public sealed record OffsetCommitRequest(string Group, MemberReference Member, IReadOnlyList<TopicItems<CommittedPosition>> Topics)
    : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static OffsetCommitRequest Read(ref KafkaReader from)
    {
        string group = from.Text();
        int generation = from.Int32();
        MemberReference member = new(from.Text(), from.Version >= 7 ? from.NullableText() : null, generation);
        if (from.Version < 5)
        {
            _ = from.Int64(); // The retention time is ignored.
        }

        OffsetCommitRequest request = new(group, member, TopicItems<CommittedPosition>.ReadAll(ref from, static (ref KafkaReader at) =>
            new CommittedPosition(at.Int32(), at.Int64(), at.Version >= 6 ? at.Int32() : -1, at.NullableText())));
        from.EndStruct();
        return request;
    }

    /// <summary>Encodes the request body.</summary>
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
            to.Int64(-1); // Use the broker's default retention time.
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

/// <summary>The OffsetCommit response.</summary>
public sealed record OffsetCommitResponse(IReadOnlyList<TopicItems<PartitionError>> Topics) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static OffsetCommitResponse Read(ref KafkaReader from)
    {
        if (from.Version >= 3)
        {
            _ = from.Int32();
        }

        OffsetCommitResponse answer = new(
            TopicItems<PartitionError>.ReadAll(
                ref from, static (ref KafkaReader at) => new PartitionError(at.Int32(), (KafkaError)at.Int16())));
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
