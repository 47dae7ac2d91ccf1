using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>Maps the transaction coordinator's errors for Produce and TxnOffsetCommit, which have their own codes.</summary>
internal static class TransactionErrors
{
    /// <summary>
    /// Converts a coordinator error. <paramref name="knowsAbortable"/> is true if the request version supports TRANSACTION_ABORTABLE
    /// (KIP-890).
    /// </summary>
    public static KafkaError ForParticipant(KafkaError error, bool knowsAbortable, KafkaError retriable) => error switch
    {
        KafkaError.ProducerFenced => KafkaError.InvalidProducerEpoch,
        KafkaError.InvalidProducerIdMapping => error,
        KafkaError.InvalidTxnState or KafkaError.InvalidRequest =>
            knowsAbortable ? KafkaError.TransactionAbortable : KafkaError.InvalidTxnState,
        _ => retriable,
    };
}
