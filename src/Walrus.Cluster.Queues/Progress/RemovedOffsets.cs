using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Counts the unfinished offsets of one partition that a queue has passed because they had no record.</summary>
/// <param name="First">The lowest of them.</param>
/// <param name="Count">Their number. Transaction markers and aborted records cannot be told from other records once they are gone.</param>
internal readonly record struct RemovedOffsets(Offset First, long Count)
{
    public RemovedOffsets With(IEnumerable<OffsetRange> ranges)
    {
        RemovedOffsets all = this;
        foreach (OffsetRange range in ranges)
        {
            all = new(all.Count == 0 ? range.From : Offset.Min(all.First, range.From), all.Count + range.Count);
        }

        return all;
    }
}
