namespace Walrus.Kafka;

/// <summary>The InitProducerId request (API key 22). The transactional ID is null for an idempotent producer.</summary>
public sealed record InitProducerIdRequest(string? TransactionalId) : IKafkaRequest
{
    /// <summary>The producer's <c>transaction.timeout.ms</c>.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>The ID and epoch of a running producer that needs a new epoch (KIP-360).</summary>
    public ProducerIdentity Producer { get; init; } = ProducerIdentity.None;

    /// <summary>Decodes the request body.</summary>
    public static InitProducerIdRequest Read(ref KafkaReader from)
    {
        InitProducerIdRequest request = new(from.NullableText())
        {
            Timeout = TimeSpan.FromMilliseconds(from.Int32()),
            Producer = from.Version >= 3 ? ProducerIdentity.Read(ref from) : ProducerIdentity.None,
        };
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Text(TransactionalId);
        to.Int32((int)Timeout.TotalMilliseconds);
        if (to.Version >= 3)
        {
            Producer.Write(to);
        }

        to.EndStruct();
    }
}

/// <summary>The InitProducerId response. The producer ID and epoch are -1 on error.</summary>
public sealed record InitProducerIdResponse(KafkaError Error, long Producer = -1, short Epoch = -1) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static InitProducerIdResponse Read(ref KafkaReader from)
    {
        _ = from.Int32();
        InitProducerIdResponse response = new((KafkaError)from.Int16(), from.Int64(), from.Int16());
        from.EndStruct();
        return response;
    }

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
