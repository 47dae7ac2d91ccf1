namespace Walrus.Kafka;

/// <summary>The DescribeQuorum request (API key 55). Its topic list is ignored, because the metadata quorum is the only one.</summary>
public sealed record DescribeQuorumRequest
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeQuorumRequest Read(ref KafkaReader from)
    {
        _ = TopicItems<int>.ReadAll(ref from, static (ref KafkaReader at) => at.Int32());
        from.EndStruct();
        return new DescribeQuorumRequest();
    }
}

/// <summary>A member of the metadata quorum. <c>CaughtUpAt</c> is in Unix milliseconds, or -1 if unknown.</summary>
public readonly record struct QuorumReplica(int Node, long LogEnd, long CaughtUpAt);

/// <summary>The DescribeQuorum response.</summary>
public sealed record DescribeQuorumResponse(KafkaError Error, int Leader = -1, int Epoch = -1, long HighWatermark = -1) : IKafkaResponse
{
    /// <summary>The members that vote.</summary>
    public IReadOnlyList<QuorumReplica> Voters { get; init; } = [];

    /// <summary>The members that replicate the metadata log without voting.</summary>
    public IReadOnlyList<QuorumReplica> Observers { get; init; } = [];

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Topics<DescribeQuorumResponse>(Error == KafkaError.None ? [new("__cluster_metadata", [this])] : [], static (at, quorum) =>
        {
            at.Int32(0);
            at.Error(KafkaError.None);
            at.Int32(quorum.Leader);
            at.Int32(quorum.Epoch);
            at.Int64(quorum.HighWatermark);
            at.Structs(quorum.Voters, WriteReplica);
            at.Structs(quorum.Observers, WriteReplica);
        });
        to.EndStruct();
    }

    private static void WriteReplica(KafkaWriter to, QuorumReplica replica)
    {
        to.Int32(replica.Node);
        to.Int64(replica.LogEnd);
        if (to.Version >= 1)
        {
            to.Int64(-1); // The last fetch timestamp. Walrus's Raft leader pushes entries, so followers never fetch.
            to.Int64(replica.CaughtUpAt);
        }
    }
}
