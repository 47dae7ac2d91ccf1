namespace Walrus.Protocol;

/// <summary>The response to <see cref="TransactionListRequest"/>.</summary>
/// <param name="Transactions">The transactional IDs, in ordinal order.</param>
internal sealed record TransactionListDocument(IReadOnlyList<TransactionDocument> Transactions);

/// <summary>A transactional ID and its current transaction.</summary>
/// <param name="TransactionalId">The producer's <c>transactional.id</c>.</param>
/// <param name="State">Kafka's name of the state, such as <c>Ongoing</c> or <c>CompleteCommit</c>.</param>
/// <param name="ProducerId">The producer ID.</param>
/// <param name="Epoch">The producer epoch.</param>
/// <param name="TimeoutMs">The producer's <c>transaction.timeout.ms</c>.</param>
/// <param name="AgeMs">The time since the transaction began, or null if none is unfinished.</param>
/// <param name="Topics">The partitions of the unfinished transaction.</param>
internal sealed record TransactionDocument(
    string TransactionalId, string State, long ProducerId, int Epoch, long TimeoutMs, long? AgeMs,
    IReadOnlyList<TransactionTopicDocument> Topics);

/// <summary>The partitions of one topic in a transaction.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partitions">The partitions.</param>
internal sealed record TransactionTopicDocument(string Topic, IReadOnlyList<int> Partitions);
