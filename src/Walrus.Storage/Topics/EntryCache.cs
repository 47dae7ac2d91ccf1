using Walrus.Storage.Format;

namespace Walrus.Storage.Topics;

/// <summary>
/// A set-associative cache of decoded batches, so that single-entry reads do not parse a batch repeatedly. Shared by all partitions.
/// </summary>
internal sealed class EntryCache
{
    /// <summary>Number of decoded batches cached for single-entry reads.</summary>
    public const int CacheBatches = 32;

    /// <summary>The cache's associativity. A lower value lets concurrent readers evict each other's batches.</summary>
    private const int Ways = 8;

    private readonly Batch?[] _batches = new Batch?[CacheBatches];

    /// <summary>The number of insertions into each cache set, which determines the slot to replace next (FIFO).</summary>
    private readonly int[] _insertions = new int[CacheBatches / Ways];

    /// <summary>Returns the cached entry at or after the offset, unless the partition was truncated since it was cached.</summary>
    public Entry? Find(PartitionId partition, TruncationHistory cuts, Offset at)
    {
        int set = SetOf(partition);
        int newest = Volatile.Read(ref _insertions[set]);
        for (int age = 0; age < Ways; age++)
        {
            Batch? batch = Volatile.Read(ref _batches[PlaceOf(set, newest - age)]);
            if (batch is not null
                && batch.Partition == partition
                && ReferenceEquals(batch.Cuts, cuts)
                && at >= batch.Entries[0].Offset
                && at <= batch.Entries[^1].Offset)
            {
                return batch.Entries[EntryOrder.Find(batch.Entries, at)];
            }
        }

        return null;
    }

    /// <summary>Caches the decoded entries of one batch: either all of them, or those from some offset to the batch's end.</summary>
    public void Keep(PartitionId partition, TruncationHistory cuts, Entry[] entries)
    {
        int set = SetOf(partition);
        Volatile.Write(ref _batches[PlaceOf(set, Interlocked.Increment(ref _insertions[set]))], new Batch(partition, cuts, entries));
    }

    private static int SetOf(PartitionId partition) => (int)(partition.Value % (CacheBatches / Ways));

    private static int PlaceOf(int set, int number) => (set * Ways) + (number & (Ways - 1));

    private sealed record Batch(PartitionId Partition, TruncationHistory Cuts, Entry[] Entries);
}
