using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing.Retention;

/// <summary>Looks at the topics that do not keep everything, and gives up what is due.</summary>
internal static class RetentionPass
{
    /// <summary>The partitions that do not keep everything, with what their topic keeps.</summary>
    public static IEnumerable<(PartitionLog Log, RetentionPolicy Policy)> Bounded(StoreCatalog catalog) =>
        from topic in catalog.Topics
        let policy = topic.Retention
        where !policy.KeepsAll
        from log in topic.Partitions
        select (log, policy);

    /// <summary>Trims the partition to where it should start now. May read the disk.</summary>
    /// <exception cref="StoreCorruptException">What stands at the boundary is damaged.</exception>
    public static void Trim(PartitionLog log, RetentionPolicy policy)
    {
        try
        {
            CutHistory cuts = log.Index.Layout.Cuts;
            Offset start = Facts(log, policy).NewStart;
            if (start > log.Start)
            {
                log.Trim(start, cuts);
            }
        }
        catch (TopicDeletedException)
        {
            // Faster than retention.
        }
    }

    private static RetentionFacts Facts(PartitionLog log, RetentionPolicy policy) => new(log.Start, log.DurableEnd)
    {
        FirstYoung = policy.AgeMax is { } age ? log.FindYounger(age) : null,
        FirstWithinBytes = policy.BytesMax is { } bytes ? StoredBytes.FirstWithin(log.Index, bytes) : null,
        Consumed = policy.DropsConsumed ? Slowest(log) : null,
    };

    /// <summary>By what the journal says of the cursors, not by moves that may still fail.</summary>
    private static Offset? Slowest(PartitionLog log) => log.Cursors.Min(cursor => (Offset?)cursor.Recorded);
}
