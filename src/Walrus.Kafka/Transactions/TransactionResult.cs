namespace Walrus.Kafka.Transactions;

/// <summary>The transaction coordinator's result for a request. It is also the response to a request from another node.</summary>
public sealed record TransactionResult(KafkaError Error) : IKafkaResponse
{
    /// <summary>
    /// The request had no effect, because it needs a new producer ID. The caller must allocate one and repeat the call with it.
    /// </summary>
    public static TransactionResult NeedsProducerId { get; } = new(KafkaError.CoordinatorNotAvailable);

    /// <summary>The ID and epoch that the producer must use next.</summary>
    public ProducerIdentity Producer { get; init; } = ProducerIdentity.None;

    /// <summary>The transaction's serial number. See <see cref="TransactionState.Number"/>.</summary>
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
