namespace Walrus.Cluster.Metadata;

/// <summary>
/// The internal topic of the transaction coordinators, like Kafka's <c>__transaction_state</c>. The first FindCoordinator request for a
/// transactional ID creates it.
/// </summary>
internal static class TransactionTopic
{
    public static TopicName Name { get; } = new("__walrus_transactions");

    /// <summary>
    /// True if any partition may contain transactional records: the transaction topic exists, or this cluster was rebuilt from the segments
    /// that a lost cluster left in tiered storage.
    /// </summary>
    public static bool HasTransactions(this ClusterMetadata state) => state.IsRebuilt || state.FindTopic(Name) is not null;
}
