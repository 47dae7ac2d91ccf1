namespace Walrus.Cluster.Replication.Producers;

/// <summary>How long a partition keeps idle producers.</summary>
/// <param name="Kept">How many finished producers, and how many others, are kept however long they are idle.</param>
/// <param name="Finished">How long a producer is kept after its transaction has ended.</param>
internal readonly record struct ProducerRetention(int Kept, TimeSpan Finished)
{
    public static ProducerRetention Default => new(ProducerTable.ProducersKeptSilentMax, ProducerLimits.TransactionTimeoutMax);

    /// <summary>The comparison allows for the rounding of <see cref="FinishedProducer.Seen"/>.</summary>
    public bool HasExpired(in FinishedProducer producer, TimeSpan now) => now - producer.Seen >= Finished + TimeSpan.FromSeconds(1);
}
