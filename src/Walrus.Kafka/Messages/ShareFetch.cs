namespace Walrus.Kafka;

/// <summary>What a share consumer does with a record.</summary>
public enum AcknowledgeType
{
    /// <summary>The offset had no record.</summary>
    Gap = 0,

    /// <summary>The record is processed.</summary>
    Accept = 1,

    /// <summary>The record should be delivered again.</summary>
    Release = 2,

    /// <summary>The record cannot be processed.</summary>
    Reject = 3,

    /// <summary>The consumer needs the lock for longer.</summary>
    Renew = 4,
}

/// <summary>An inclusive offset range, with one <see cref="AcknowledgeType"/> for all offsets or one for each.</summary>
public readonly record struct AcknowledgementBatch(long First, long Last, ReadOnlyMemory<byte> Types);

/// <summary>A partition in a ShareFetch or ShareAcknowledge request.</summary>
public sealed record SharePartitionRequest(int Partition, IReadOnlyList<AcknowledgementBatch> Acknowledgements);

/// <summary>A topic ID with one item per partition.</summary>
public sealed record ShareTopic<T>(Guid Id, IReadOnlyList<T> Partitions);

/// <summary>The ShareFetch request (API key 78), or the ShareAcknowledge request (79), which has some of its fields.</summary>
public sealed record ShareFetchRequest(string? Group, string? MemberId, int Epoch)
{
    /// <summary>The epoch that opens a session.</summary>
    public const int OpenEpoch = 0;

    /// <summary>The epoch that closes a session.</summary>
    public const int CloseEpoch = -1;

    /// <summary>False for ShareAcknowledge.</summary>
    public bool IsFetch { get; init; }

    /// <summary>The long-poll time.</summary>
    public TimeSpan WaitMax { get; init; }

    /// <summary>The soft size limit of the records.</summary>
    public int BytesMax { get; init; }

    /// <summary>The most records to acquire.</summary>
    public int RecordsMax { get; init; }

    /// <summary>True if the request renews locks. It then acquires nothing.</summary>
    public bool IsRenewal { get; init; }

    /// <summary>The partitions that join the session or have acknowledgements.</summary>
    public IReadOnlyList<ShareTopic<SharePartitionRequest>> Topics { get; init; } = [];

    /// <summary>The partitions that leave the session.</summary>
    public IReadOnlyList<ShareTopic<int>> Forgotten { get; init; } = [];

    /// <summary>Decodes a ShareFetch body. Skips the minimum size, the batch size and the acquire mode, which are hints.</summary>
    public static ShareFetchRequest Read(ref KafkaReader from)
    {
        ShareFetchRequest request = new(from.NullableText(), from.NullableText(), from.Int32());
        (int waitMs, _, int bytesMax, int recordsMax, _) = (from.Int32(), from.Int32(), from.Int32(), from.Int32(), from.Int32());
        if (from.Version >= 2)
        {
            _ = from.Int8();
        }

        request = ReadTopics(ref from, request) with
        {
            IsFetch = true,
            WaitMax = TimeSpan.FromMilliseconds(waitMs),
            BytesMax = bytesMax,
            RecordsMax = recordsMax,
            Forgotten = from.Structs(static (ref at) => new ShareTopic<int>(at.Uuid(), at.Values(static (ref item) => item.Int32()))),
        };
        from.EndStruct();
        return request;
    }

    /// <summary>Decodes a ShareAcknowledge body.</summary>
    public static ShareFetchRequest ReadAcknowledge(ref KafkaReader from)
    {
        ShareFetchRequest request = ReadTopics(ref from, new(from.NullableText(), from.NullableText(), from.Int32()));
        from.EndStruct();
        return request;
    }

    /// <summary>Creates a response without partitions.</summary>
    public ShareFetchResponse Respond(KafkaError error, string? reason = null) => new(IsFetch, error, reason);

    private static ShareFetchRequest ReadTopics(ref KafkaReader from, ShareFetchRequest request) => request with
    {
        IsRenewal = from.Version >= 2 && from.Bool(),
        Topics = from.Structs(static (ref at) => new ShareTopic<SharePartitionRequest>(at.Uuid(), at.Structs(ReadPartition))),
    };

    private static SharePartitionRequest ReadPartition(ref KafkaReader from) =>
        new(from.Int32(), from.Structs(static (ref at) => new AcknowledgementBatch(at.Int64(), at.Int64(), at.Bytes().ToArray())));
}

/// <summary>An inclusive range of locked records with the same delivery count.</summary>
public readonly record struct AcquiredRecords(long First, long Last, short DeliveryCount);

/// <summary>A partition in a ShareFetch or ShareAcknowledge response.</summary>
public sealed record SharePartitionResponse(int Partition)
{
    /// <summary>The result of the fetch.</summary>
    public KafkaError Error { get; init; }

    /// <summary>The message of <see cref="Error"/>.</summary>
    public string? Reason { get; init; }

    /// <summary>The result of the acknowledgements.</summary>
    public KafkaError AcknowledgeError { get; init; }

    /// <summary>The record batches.</summary>
    public ReadOnlyMemory<byte> Records { get; init; }

    /// <summary>The locked offsets, in ascending order.</summary>
    public IReadOnlyList<AcquiredRecords> Acquired { get; init; } = [];
}

/// <summary>The ShareFetch or ShareAcknowledge response.</summary>
public sealed record ShareFetchResponse(bool IsFetch, KafkaError Error, string? Reason = null) : IKafkaResponse
{
    /// <summary>The throttle time.</summary>
    public TimeSpan Throttle { get; init; }

    /// <summary>How long acquired and renewed records are locked.</summary>
    public TimeSpan LockDuration { get; init; }

    /// <summary>The partitions that the request has named, and those with records or errors.</summary>
    public IReadOnlyList<ShareTopic<SharePartitionResponse>> Topics { get; init; } = [];

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32((int)Throttle.TotalMilliseconds);
        to.Error(Error);
        to.Text(Reason);
        if (IsFetch || to.Version >= 2)
        {
            to.Int32((int)LockDuration.TotalMilliseconds);
        }

        to.Structs(Topics, (at, topic) =>
        {
            at.Uuid(topic.Id);
            at.Structs(topic.Partitions, WritePartition);
        });
        to.Count(0); // No endpoints of new leaders.
        to.EndStruct();
    }

    private void WritePartition(KafkaWriter to, SharePartitionResponse partition)
    {
        to.Int32(partition.Partition);
        if (IsFetch)
        {
            to.Error(partition.Error);
            to.Text(partition.Reason);
        }

        to.Error(partition.AcknowledgeError);
        to.Text(null);
        to.Int64(-1); // No leader ID and no leader epoch.
        to.EndStruct();
        if (IsFetch)
        {
            to.Borrowed(partition.Records);
            to.Structs(partition.Acquired, static (at, range) =>
            {
                at.Int64(range.First);
                at.Int64(range.Last);
                at.Int16(range.DeliveryCount);
            });
        }
    }
}
