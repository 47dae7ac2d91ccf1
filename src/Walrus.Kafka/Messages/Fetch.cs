namespace Walrus.Kafka;

/// <summary>
/// A partition in a Fetch request. <c>LeaderEpoch</c> is the client's current leader epoch, and <c>LastEpoch</c> is that of its last
/// fetched record; -1 skips the check. The first batch may exceed <c>BytesMax</c>.
/// </summary>
public readonly record struct FetchPartition(int Partition, int LeaderEpoch, long Offset, int LastEpoch, int BytesMax);

/// <summary>A topic in a Fetch request, identified by name up to version 12 and by ID afterwards.</summary>
public sealed record FetchTopic(TopicReference Topic, IReadOnlyList<FetchPartition> Partitions);

/// <summary>
/// The Fetch request (API key 1). The broker waits up to <c>WaitMax</c> for <c>BytesMin</c> bytes. <c>Replica</c> is -1 for consumers, and
/// <c>Session</c> is 0 without a fetch session.
/// </summary>
public sealed record FetchRequest(
    int Replica,
    TimeSpan WaitMax,
    int BytesMin,
    int BytesMax,
    bool IsReadCommitted,
    int Session,
    int SessionEpoch,
    IReadOnlyList<FetchTopic> Topics)
{
    /// <summary>The partitions that an incremental request removes from its session.</summary>
    public IReadOnlyList<(TopicReference Topic, IReadOnlyList<int> Partitions)> Forgotten { get; init; } = [];

    /// <summary>True from version 13, which identifies topics by ID.</summary>
    public bool UsesTopicIds { get; init; }

    /// <summary>The consumer's <c>client.rack</c>, or null.</summary>
    public string? Rack { get; init; }

    /// <summary>True for an incremental fetch, which lists only the partitions that changed since the session's last request.</summary>
    public bool IsIncremental => Session != 0 && SessionEpoch > 0;

    /// <summary>
    /// Returns a copy of this request that cannot open or continue a fetch session. An incremental request gets an invalid session ID, so
    /// that it fails with FETCH_SESSION_ID_NOT_FOUND.
    /// </summary>
    public FetchRequest WithoutSession() => IsIncremental ? this with { Session = -1 } : this with { SessionEpoch = -1 };

    /// <summary>Decodes the request body.</summary>
    public static FetchRequest Read(ref KafkaReader from)
    {
        FetchRequest request = new(
            from.Version < 15 ? from.Int32() : -1,
            TimeSpan.FromMilliseconds(Math.Max(from.Int32(), 0)),
            from.Int32(),
            from.Int32(),
            from.Int8() != 0,
            from.Version >= 7 ? from.Int32() : 0,
            from.Version >= 7 ? from.Int32() : -1,
            from.Structs(ReadTopic))
        {
            Forgotten = from.Version >= 7 ? from.Structs(ReadForgotten) : [],
            UsesTopicIds = from.Version >= 13,
            Rack = from.Version >= 11 && from.NullableText() is { Length: > 0 } rack ? rack : null,
        };
        from.EndStruct();
        return request;
    }

    private static FetchTopic ReadTopic(ref KafkaReader from) => new(ReadReference(ref from), from.Structs(ReadPartition));

    private static (TopicReference, IReadOnlyList<int>) ReadForgotten(ref KafkaReader from) =>
        (ReadReference(ref from), from.Values(static (ref KafkaReader inner) => inner.Int32()));

    private static TopicReference ReadReference(ref KafkaReader from) =>
        from.Version >= 13 ? new TopicReference(from.Uuid(), null) : new TopicReference(Guid.Empty, from.Text());

    private static FetchPartition ReadPartition(ref KafkaReader from)
    {
        int partition = from.Int32();
        int epoch = from.Version >= 9 ? from.Int32() : -1;
        long offset = from.Int64();
        int lastEpoch = from.Version >= 12 ? from.Int32() : -1;
        if (from.Version >= 5)
        {
            _ = from.Int64(); // The log start offset, which only Kafka followers send.
        }

        return new FetchPartition(partition, epoch, offset, lastEpoch, from.Int32());
    }
}

/// <summary>The Fetch result for one partition.</summary>
public sealed record FetchedPartition(int Partition, KafkaError Error)
{
    /// <summary>The high watermark, or -1 if it is unavailable.</summary>
    public long HighWatermark { get; init; } = -1;

    /// <summary>The last stable offset, or -1 if it is unavailable.</summary>
    public long LastStable { get; init; } = -1;

    /// <summary>
    /// The aborted transactions in <see cref="Records"/>: each one's producer ID and first offset. Null if there are none.
    /// </summary>
    public IReadOnlyCollection<(long Producer, long First)>? Aborted { get; init; }

    /// <summary>The log start offset, or -1 if it is unavailable.</summary>
    public long LogStart { get; init; } = -1;

    /// <summary>
    /// The epoch and end offset at which the client's position diverges from the log. Null if no truncation was detected.
    /// </summary>
    public (int Epoch, long End)? Diverging { get; init; }

    /// <summary>The broker that the consumer should fetch this partition from (KIP-392), or -1.</summary>
    public int PreferredReadReplica { get; init; } = -1;

    /// <summary>Complete record batches. Never encoded as null, because some clients fail on that.</summary>
    public ReadOnlyMemory<byte> Records { get; init; }
}

/// <summary>The Fetch results for one topic, in request order.</summary>
public sealed record FetchedTopic(TopicReference Topic, IReadOnlyList<FetchedPartition> Partitions);

/// <summary>The Fetch response. With <c>IsReadCommitted</c>, the list of aborted transactions is empty instead of null.</summary>
public sealed record FetchResponse(KafkaError Error, IReadOnlyList<FetchedTopic> Topics, bool IsReadCommitted) : IKafkaResponse
{
    /// <inheritdoc cref="ProduceResponse.HeldBack"/>
    public TimeSpan HeldBack { get; init; }

    /// <summary>The fetch session's ID, or 0 if there is none.</summary>
    public int Session { get; init; }

    private const int DivergingBytes = sizeof(int) + sizeof(long) + 1; // The epoch, the end offset and an empty tag buffer.

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        bool isReadCommitted = IsReadCommitted;
        to.Int32((int)HeldBack.TotalMilliseconds);
        if (to.Version >= 7)
        {
            to.Error(Error);
            to.Int32(Session);
        }

        to.Structs(Topics, (at, topic) =>
        {
            if (at.Version >= 13)
            {
                at.Uuid(topic.Topic.Id);
            }
            else
            {
                at.Text(topic.Topic.Name);
            }

            at.TaggedStructs(topic.Partitions, (inner, partition) => WritePartition(inner, partition, isReadCommitted));
        });
        to.EndStruct();
    }

    private static void WritePartition(KafkaWriter to, FetchedPartition partition, bool isReadCommitted)
    {
        to.Int32(partition.Partition);
        to.Error(partition.Error);
        to.Int64(partition.HighWatermark);
        to.Int64(partition.LastStable);
        if (to.Version >= 5)
        {
            to.Int64(partition.LogStart);
        }

        if (isReadCommitted && partition.Aborted is not null)
        {
            to.Structs(partition.Aborted, static (at, aborted) =>
            {
                at.Int64(aborted.Producer);
                at.Int64(aborted.First);
            });
        }
        else
        {
            to.Count(isReadCommitted ? 0 : -1);
        }

        if (to.Version >= 11)
        {
            to.Int32(partition.PreferredReadReplica);
        }

        to.Borrowed(partition.Records);
        if (partition.Diverging is { } diverging && to.Version >= 12)
        {
            to.Tags(1);
            to.Tag(0, DivergingBytes);
            to.Int32(diverging.Epoch);
            to.Int64(diverging.End);
        }

        to.EndStruct();
    }
}
