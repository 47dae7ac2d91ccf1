using Walrus.Storage.Format;

namespace Walrus.Storage.Topics;

/// <summary>
/// The last batches from which single entries were read, decoded: so that reading a batch's entries one by one does not parse it from
/// its beginning for each. Shared by all partitions of an engine, of fixed size; entries are immutable, so they may be handed out.
/// </summary>
internal sealed class EntryCache
{
    /// <summary>
    /// Batches of partitions that share a set, or of one that is read at so many places: less, and two readers would take each other's batch away with every
    /// entry.
    /// </summary>
    private const int Ways = 8;

    private readonly Batch?[] _batches = new Batch?[Limits.EntryCacheBatches];

    /// <summary>How many batches each set was given: the next one takes the place of the oldest.</summary>
    private readonly int[] _kept = new int[Limits.EntryCacheBatches / Ways];

    /// <summary>The entry at that offset or, when it has none, the next one, when it was kept of the same history: with the same cuts.</summary>
    public Entry? Find(PartitionId partition, CutHistory cuts, Offset at)
    {
        int set = SetOf(partition);
        int newest = Volatile.Read(ref _kept[set]);
        for (int age = 0; age < Ways; age++)
        {
            Batch? batch = Volatile.Read(ref _batches[PlaceOf(set, newest - age)]);
            if (batch is not null && batch.Partition == partition && ReferenceEquals(batch.Cuts, cuts) && at >= batch.Entries[0].Offset && at <= batch.Entries[^1].Offset)
            {
                return batch.Entries[EntryOrder.Find(batch.Entries, at)];
            }
        }

        return null;
    }

    /// <summary>Keeps the entries of a whole batch, or its last ones: between two of them there is no other.</summary>
    public void Keep(PartitionId partition, CutHistory cuts, Entry[] entries)
    {
        int set = SetOf(partition);
        Volatile.Write(ref _batches[PlaceOf(set, Interlocked.Increment(ref _kept[set]))], new Batch(partition, cuts, entries));
    }

    private static int SetOf(PartitionId partition) => (int)(partition.Value % (Limits.EntryCacheBatches / Ways));

    private static int PlaceOf(int set, int number) => (set * Ways) + (number & (Ways - 1));

    private sealed record Batch(PartitionId Partition, CutHistory Cuts, Entry[] Entries);
}
