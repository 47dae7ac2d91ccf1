namespace Walrus.Kafka;

/// <summary>The EndTxn request (API key 26).</summary>
public sealed record EndTxnRequest(string TransactionalId, ProducerIdentity Producer, bool IsCommit) : ITransactionRequest
{
    /// <summary>True for transaction version 2 (KIP-890), in which every transaction has its own epoch.</summary>
    public bool BumpsEpoch { get; init; }

    /// <summary>Decodes the request body.</summary>
    public static EndTxnRequest Read(ref KafkaReader from)
    {
        EndTxnRequest request = new(from.Text(), ProducerIdentity.Read(ref from), from.Bool()) { BumpsEpoch = from.Version >= 5 };
        from.EndStruct();
        return request;
    }
}

/// <summary>The EndTxn response, with the producer ID and epoch for the next transaction.</summary>
public sealed record EndTxnResponse(KafkaError Error, ProducerIdentity Producer) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        if (to.Version >= 5)
        {
            Producer.Write(to);
        }

        to.EndStruct();
    }
}
