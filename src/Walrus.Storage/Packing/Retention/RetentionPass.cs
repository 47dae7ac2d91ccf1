using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing.Retention;

/// <summary>Applies retention policies.</summary>
internal static class RetentionPass
{
    /// <summary>Returns the partitions that have a retention limit.</summary>
    public static IEnumerable<(PartitionLog Log, RetentionPolicy Policy)> Bounded(StoreCatalog catalog) =>
        from topic in catalog.Topics
        let policy = topic.Retention
        where !policy.KeepsAll
        from log in topic.Partitions
        select (log, policy);

    /// <summary>Trims the partition according to its policy. May read the disk.</summary>
    /// <exception cref="StoreCorruptException">A batch that had to be read is corrupt.</exception>
    public static void Trim(PartitionLog log, RetentionPolicy policy)
    {
        try
        {
            TruncationHistory cuts = log.Index.Layout.Cuts;
            Offset start = Facts(log, policy).NewStart;
            if (start > log.Start)
            {
                log.Trim(start, cuts);
            }
        }
        catch (TopicDeletedException)
        {
            // The topic was deleted concurrently.
        }
    }

    private static RetentionInputs Facts(PartitionLog log, RetentionPolicy policy) => new(log.Start, log.DurableEnd)
    {
        FirstYoung = policy.AgeMax is { } age ? log.FindYounger(age) : null,
        FirstWithinBytes = policy.BytesMax is { } bytes ? StoredBytes.FirstWithin(log.Index, bytes) : null,
        Consumed = policy.DropsConsumed ? Slowest(log) : null,
    };

    /// <summary>
    /// Returns the lowest position among the partition's cursors, or null without cursors. Uses the positions written to the journal,
    /// because pending moves can still fail.
    /// </summary>
    private static Offset? Slowest(PartitionLog log) => log.Cursors.Min(cursor => (Offset?)cursor.Recorded);
}
