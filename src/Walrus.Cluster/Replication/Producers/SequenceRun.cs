namespace Walrus.Cluster.Replication.Producers;

/// <summary>A range of one producer's records with consecutive sequence numbers and offsets. It can span several batches.</summary>
internal readonly record struct SequenceRun(SequenceNumber First, int Count, Offset Offset)
{
    /// <summary>
    /// Maximum length of one remembered range of a producer's sequence numbers. Far below half of the 2^31 possible numbers, so that
    /// comparisons stay unambiguous when the numbers wrap around.
    /// </summary>
    public const int ProducerRunEntriesMax = 1 << 28;

    /// <summary>The end sequence number (exclusive).</summary>
    public SequenceNumber Next => First + Count;

    /// <summary>The end offset (exclusive).</summary>
    public Offset End => Offset + Count;

    /// <summary>Finds a batch's base offset. Returns false unless the whole batch is in this range.</summary>
    public bool TryFind(SequenceNumber first, int count, out Offset at)
    {
        int skipped = first - First;
        bool isHere = skipped < Count && count <= Count - skipped;
        at = isHere ? Offset + skipped : default;
        return isHere;
    }

    /// <summary>
    /// Merges two adjacent or overlapping ranges. Returns false if there is a gap, or if they map sequence numbers to different offsets. If
    /// the result exceeds <see cref="ProducerRunEntriesMax"/> records, its oldest records are dropped.
    /// </summary>
    public bool TryJoin(SequenceRun other, out SequenceRun joined)
    {
        joined = default;
        (SequenceRun low, SequenceRun high) = Offset <= other.Offset ? (this, other) : (other, this);
        long distance = high.Offset - low.Offset;
        if (distance > low.Count || low.First + (int)distance != high.First)
        {
            return false;
        }

        long count = Math.Max(low.Count, distance + high.Count);
        int excess = (int)Math.Max(0, count - ProducerRunEntriesMax);
        joined = new SequenceRun(low.First + excess, (int)(count - excess), low.Offset + excess);
        return true;
    }

    public bool Overlaps(SequenceRun other) => Offset < other.End && other.Offset < End;

    public bool Covers(SequenceRun other) => Offset <= other.Offset && other.End <= End;
}
