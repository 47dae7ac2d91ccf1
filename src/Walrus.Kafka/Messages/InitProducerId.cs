namespace Walrus.Kafka;

/// <summary>The InitProducerId request (API key 22). The transactional ID is null for an idempotent producer.</summary>
public sealed record InitProducerIdRequest(string? TransactionalId)
{
    /// <summary>Decodes the request body. A previous producer ID and epoch are ignored, because a new ID is always assigned.</summary>
    public static InitProducerIdRequest Read(ref KafkaReader from)
    {
        InitProducerIdRequest request = new(from.NullableText());
        _ = from.Int32();
        if (from.Version >= 3)
        {
            _ = from.Int64();
            _ = from.Int16();
        }

        from.EndStruct();
        return request;
    }
}

/// <summary>The InitProducerId response. The producer ID and epoch are -1 on error.</summary>
public sealed record InitProducerIdResponse(KafkaError Error, long Producer = -1, short Epoch = -1) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Int64(Producer);
        to.Int16(Epoch);
        to.EndStruct();
    }
}
