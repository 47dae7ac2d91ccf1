namespace Walrus.Kafka;

/// <summary>The TxnOffsetCommit request (API key 28). Its response is a <see cref="PartitionErrorsResponse"/>.</summary>
public sealed record TxnOffsetCommitRequest(
    string TransactionalId,
    string Group,
    ProducerIdentity Producer,
    MemberReference Member,
    IReadOnlyList<TopicItems<CommittedPosition>> Topics) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static TxnOffsetCommitRequest Read(ref KafkaReader from)
    {
        (string id, string group, ProducerIdentity producer) = (from.Text(), from.Text(), ProducerIdentity.Read(ref from));
        int generation = from.Version >= 3 ? from.Int32() : -1;
        MemberReference member = from.Version >= 3 ? new(from.Text(), from.NullableText(), generation) : new("", null, generation);
        TopicItems<CommittedPosition>[] topics = TopicItems<CommittedPosition>.ReadAll(ref from, static (ref KafkaReader at) =>
            new CommittedPosition(at.Int32(), at.Int64(), at.Version >= 2 ? at.Int32() : -1, at.NullableText()));
        from.EndStruct();
        return new TxnOffsetCommitRequest(id, group, producer, member, topics);
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Text(TransactionalId);
        to.Text(Group);
        Producer.Write(to);
        if (to.Version >= 3)
        {
            to.Int32(Member.Generation);
            to.Text(Member.MemberId);
            to.Text(Member.InstanceId);
        }

        to.Topics(Topics, static (at, position) =>
        {
            at.Int32(position.Partition);
            at.Int64(position.Offset);
            if (at.Version >= 2)
            {
                at.Int32(position.LeaderEpoch);
            }

            at.Text(position.Metadata);
        });
        to.EndStruct();
    }
}
