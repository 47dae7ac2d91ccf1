namespace Walrus.Kafka;

/// <summary>
/// A partition in an OffsetForLeaderEpoch request. <c>Epoch</c> is the epoch to look up. <c>CurrentEpoch</c> is the client's newest known
/// epoch, or -1.
/// </summary>
public readonly record struct EpochQuery(int Partition, int CurrentEpoch, int Epoch);

/// <summary>The OffsetForLeaderEpoch request (API key 23).</summary>
public sealed record OffsetForLeaderEpochRequest(IReadOnlyList<TopicItems<EpochQuery>> Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static OffsetForLeaderEpochRequest Read(ref KafkaReader from)
    {
        if (from.Version >= 3)
        {
            _ = from.Int32(); // The replica ID, which only Kafka followers set.
        }

        OffsetForLeaderEpochRequest request = new(
            TopicItems<EpochQuery>.ReadAll(ref from, static (ref KafkaReader at) => new EpochQuery(at.Int32(), at.Int32(), at.Int32())));
        from.EndStruct();
        return request;
    }
}

/// <summary>The largest leader epoch not above the requested one, and its exclusive end offset. Both are -1 for a future epoch.</summary>
public readonly record struct EpochEnd(int Partition, KafkaError Error, int Epoch = -1, long End = -1);

/// <summary>The OffsetForLeaderEpoch response.</summary>
public sealed record OffsetForLeaderEpochResponse(IReadOnlyList<TopicItems<EpochEnd>> Topics) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Topics(Topics, static (at, end) =>
        {
            at.Error(end.Error);
            at.Int32(end.Partition);
            at.Int32(end.Epoch);
            at.Int64(end.End);
        });
        to.EndStruct();
    }
}
