using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Finds the partition to which the keys of one batch belong.</summary>
internal sealed class KeyPartitions(Partitioner partitioner, int partitions)
{
    /// <summary>The partition of the first key. Null if no record has a key.</summary>
    public int? First { get; private set; }

    /// <summary>True if another key belongs to another partition.</summary>
    public bool AreMixed { get; private set; }

    /// <summary>Adds the next record. Returns false once further records cannot change the result.</summary>
    public bool Add(in EntryView record)
    {
        if (record.HasKey)
        {
            int partition = (int)(Partitioners.Hash(partitioner, record.Key) % (uint)partitions);
            First ??= partition;
            AreMixed = partition != First;
        }

        return !AreMixed;
    }
}
