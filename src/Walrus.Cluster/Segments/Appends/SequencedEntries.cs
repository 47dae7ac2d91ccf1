namespace Walrus.Cluster;

/// <summary>A batch of values from an idempotent producer.</summary>
/// <param name="Stamp">The producer ID, epoch and first sequence number.</param>
/// <param name="Lengths">The length of each value, for 1 to <see cref="ProducerLimits.ProducerBatchEntriesMax"/> values.</param>
/// <param name="Values">The concatenated values. Reusable once the append has returned its task.</param>
public readonly record struct SequencedEntries(ProducerStamp Stamp, ReadOnlyMemory<int> Lengths, ReadOnlyMemory<byte> Values)
{
    /// <summary>The number of records.</summary>
    public int Count => Lengths.Length;

    /// <summary>True if the count, lengths, producer ID and epoch are valid.</summary>
    public bool IsSound
    {
        get
        {
            long bytes = 0;
            foreach (int length in Lengths.Span)
            {
                if (length < 0)
                {
                    return false;
                }

                bytes += length;
            }

            return Count is >= 1 and <= ProducerLimits.ProducerBatchEntriesMax
                && bytes == Values.Length
                && Stamp.Id.Value is >= 1 and <= Offset.NumberMax
                && Stamp.Epoch.Value >= 0;
        }
    }
}
