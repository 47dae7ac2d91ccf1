namespace Walrus.Kafka;

/// <summary>A producer ID with its epoch. Both are -1 if absent.</summary>
public readonly record struct ProducerIdentity(long Id, short Epoch)
{
    /// <summary>No producer.</summary>
    public static ProducerIdentity None { get; } = new(-1, -1);

    /// <summary>Decodes the ID and the epoch.</summary>
    public static ProducerIdentity Read(ref KafkaReader from) => new(from.Int64(), from.Int16());

    /// <summary>Encodes the ID and the epoch.</summary>
    public void Write(KafkaWriter to)
    {
        to.Int64(Id);
        to.Int16(Epoch);
    }
}

/// <summary>A request that a transactional producer sends to its transaction coordinator.</summary>
public interface ITransactionRequest
{
    /// <summary>The producer's <c>transactional.id</c>.</summary>
    string TransactionalId { get; }
}
