namespace Walrus.Kafka;

/// <summary>The OffsetDelete request (API key 47).</summary>
public sealed record OffsetDeleteRequest(string Group, IReadOnlyList<TopicItems<int>> Topics) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static OffsetDeleteRequest Read(ref KafkaReader from)
    {
        OffsetDeleteRequest request = new(from.Text(), TopicItems<int>.ReadAll(ref from, static (ref KafkaReader at) => at.Int32()));
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Text(Group);
        to.Topics(Topics, static (at, partition) => at.Int32(partition));
        to.EndStruct();
    }
}

/// <summary>The OffsetDelete response.</summary>
public sealed record OffsetDeleteResponse(KafkaError Error, IReadOnlyList<TopicItems<PartitionError>> Topics) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static OffsetDeleteResponse Read(ref KafkaReader from)
    {
        KafkaError error = (KafkaError)from.Int16();
        _ = from.Int32();
        OffsetDeleteResponse response = new(error, TopicItems<PartitionError>.ReadAll(
            ref from, static (ref KafkaReader at) => new PartitionError(at.Int32(), (KafkaError)at.Int16())));
        from.EndStruct();
        return response;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Int32(0);
        to.Errors(Topics);
        to.EndStruct();
    }
}
