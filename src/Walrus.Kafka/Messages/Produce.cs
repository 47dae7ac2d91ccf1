namespace Walrus.Kafka;

/// <summary>A partition in a Produce request. <c>Records</c> is an unvalidated slice of the request buffer.</summary>
public readonly record struct ProducePartition(int Partition, ReadOnlyMemory<byte>? Records);

/// <summary>The Produce request (API key 0). <c>Acks</c> is 0 for no response, 1 for the leader and -1 for a quorum of replicas.</summary>
public sealed record ProduceRequest(
    string? TransactionalId, short Acks, TimeSpan Timeout, IReadOnlyList<TopicItems<ProducePartition>> Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static ProduceRequest Read(ref KafkaReader from)
    {
        ProduceRequest request = new(
            from.NullableText(),
            from.Int16(),
            TimeSpan.FromMilliseconds(Math.Max(from.Int32(), 0)),
            TopicItems<ProducePartition>.ReadAll(
                ref from, static (ref KafkaReader at) => new ProducePartition(at.Int32(), at.NullableBytes())));
        from.EndStruct();
        return request;
    }
}

/// <summary>A record that caused its batch to be rejected, identified by its zero-based index in the batch.</summary>
public readonly record struct RejectedRecord(int Index, string? Reason);

/// <summary>The Produce result for one partition.</summary>
public sealed record ProducedPartition(int Partition, KafkaError Error)
{
    /// <summary>The offset of the batch's first record, or -1 on error.</summary>
    public long BaseOffset { get; init; } = -1;

    /// <summary>The broker's timestamp if the topic uses LogAppendTime, otherwise -1.</summary>
    public long AppendTime { get; init; } = -1;

    /// <summary>The log start offset, or -1 on error.</summary>
    public long LogStart { get; init; } = -1;

    /// <summary>The records that caused the batch to be rejected.</summary>
    public IReadOnlyList<RejectedRecord> Rejected { get; init; } = [];

    /// <summary>The error message, if any.</summary>
    public string? Reason { get; init; }
}

/// <summary>The Produce response. It is not sent for acks=0.</summary>
public sealed record ProduceResponse(IReadOnlyList<TopicItems<ProducedPartition>> Topics) : IKafkaResponse
{
    /// <summary>The throttle time (<c>throttle_time_ms</c>) for a user that has exceeded its quota.</summary>
    public TimeSpan HeldBack { get; init; }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Topics(Topics, static (at, partition) =>
        {
            at.Int32(partition.Partition);
            at.Error(partition.Error);
            at.Int64(partition.BaseOffset);
            at.Int64(partition.AppendTime);
            if (at.Version >= 5)
            {
                at.Int64(partition.LogStart);
            }

            if (at.Version >= 8)
            {
                at.Structs(partition.Rejected, static (inner, record) =>
                {
                    inner.Int32(record.Index);
                    inner.Text(record.Reason);
                });
                at.Text(partition.Reason);
            }
        });
        to.Int32((int)HeldBack.TotalMilliseconds);
        to.EndStruct();
    }
}
