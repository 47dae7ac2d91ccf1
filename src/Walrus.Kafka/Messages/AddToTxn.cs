namespace Walrus.Kafka;

/// <summary>The AddPartitionsToTxn request (API key 24). Only the client versions are supported, not the broker-to-broker ones.</summary>
public sealed record AddPartitionsToTxnRequest(string TransactionalId, ProducerIdentity Producer, IReadOnlyList<TopicPartitions> Topics)
    : ITransactionRequest
{
    /// <summary>Decodes the request body.</summary>
    public static AddPartitionsToTxnRequest Read(ref KafkaReader from)
    {
        AddPartitionsToTxnRequest request = new(from.Text(), ProducerIdentity.Read(ref from), from.Structs(TopicPartitions.Read));
        from.EndStruct();
        return request;
    }

    /// <summary>Creates the response. <paramref name="errorOf"/> returns the error code for a topic and partition.</summary>
    public PartitionErrorsResponse Respond(Func<string, int, KafkaError> errorOf) => new(
    [
        .. Topics.Select(topic => new TopicItems<PartitionError>(
            topic.Topic, [.. topic.Partitions.Select(partition => new PartitionError(partition, errorOf(topic.Topic, partition)))])),
    ]);
}

/// <summary>The response to AddPartitionsToTxn and to TxnOffsetCommit.</summary>
public sealed record PartitionErrorsResponse(IReadOnlyList<TopicItems<PartitionError>> Topics) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static PartitionErrorsResponse Read(ref KafkaReader from)
    {
        _ = from.Int32();
        PartitionErrorsResponse response = new(TopicItems<PartitionError>.ReadAll(
            ref from, static (ref KafkaReader at) => new PartitionError(at.Int32(), (KafkaError)at.Int16())));
        from.EndStruct();
        return response;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Errors(Topics);
        to.EndStruct();
    }
}

/// <summary>The AddOffsetsToTxn request (API key 25).</summary>
public sealed record AddOffsetsToTxnRequest(string TransactionalId, ProducerIdentity Producer, string Group) : ITransactionRequest
{
    /// <summary>Decodes the request body.</summary>
    public static AddOffsetsToTxnRequest Read(ref KafkaReader from)
    {
        AddOffsetsToTxnRequest request = new(from.Text(), ProducerIdentity.Read(ref from), from.Text());
        from.EndStruct();
        return request;
    }
}

/// <summary>The AddOffsetsToTxn response.</summary>
public sealed record AddOffsetsToTxnResponse(KafkaError Error) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.EndStruct();
    }
}
