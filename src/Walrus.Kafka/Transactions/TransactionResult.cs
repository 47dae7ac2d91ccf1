namespace Walrus.Kafka.Transactions;

/// <summary>The coordinator's decision on a request. Nodes also send it to each other.</summary>
public sealed record TransactionResult(KafkaError Error) : IKafkaResponse
{
    /// <summary>Nothing was done. Repeat the request with an unused producer ID.</summary>
    public static TransactionResult NeedsProducerId { get; } = new(KafkaError.CoordinatorNotAvailable);

    /// <summary>The ID and epoch that the producer must use next.</summary>
    public ProducerIdentity Producer { get; init; } = ProducerIdentity.None;

    /// <summary>The transaction's number.</summary>
    public long Number { get; init; }

    /// <summary>True for an error after which clients do not retry.</summary>
    public bool IsFinalError => Error is not (KafkaError.None or KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable
        or KafkaError.NotCoordinator or KafkaError.ConcurrentTransactions);

    /// <summary>Decodes a result. The encoding does not include <c>Producer</c>.</summary>
    public static TransactionResult Read(ref KafkaReader from) => new((KafkaError)from.Int16()) { Number = from.Int64() };

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Int64(Number);
    }
}
