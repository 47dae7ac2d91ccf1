namespace Walrus.Kafka;

/// <summary>A partition in a DeleteRecords request. <c>Before</c> is the first offset to keep, or -1 for the high watermark.</summary>
public readonly record struct RecordsBefore(int Partition, long Before);

/// <summary>The DeleteRecords request (API key 21).</summary>
public sealed record DeleteRecordsRequest(IReadOnlyList<TopicItems<RecordsBefore>> Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static DeleteRecordsRequest Read(ref KafkaReader from)
    {
        DeleteRecordsRequest request =
            new(TopicItems<RecordsBefore>.ReadAll(ref from, static (ref KafkaReader at) => new RecordsBefore(at.Int32(), at.Int64())));
        _ = from.Int32();
        from.EndStruct();
        return request;
    }
}

/// <summary>The DeleteRecords result for one partition: its new log start offset, or -1 on error.</summary>
public readonly record struct NewStart(int Partition, long Start, KafkaError Error);

/// <summary>The DeleteRecords response.</summary>
public sealed record DeleteRecordsResponse(IReadOnlyList<TopicItems<NewStart>> Topics) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Topics(Topics, static (at, start) =>
        {
            at.Int32(start.Partition);
            at.Int64(start.Start);
            at.Error(start.Error);
        });
        to.EndStruct();
    }
}
