using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks the deliveries of shared cursors. A cursor delivers no record twice, and skips only records whose response was lost.
/// </summary>
internal sealed class CursorOracle
{
    private readonly Dictionary<(PartitionId, CursorName), Handed> _cursors = [];

    /// <summary>The number of records delivered so far.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Records a delivery. <paramref name="before"/> is the offset after all deliveries that had completed when the request began.
    /// </summary>
    public void HandedOut(PartitionId partition, CursorName cursor, Offset offset, Offset before)
    {
        Count++;
        Handed handed = Of(partition, cursor);
        if (!handed.Offsets.Add(offset.Value))
        {
            throw new ClusterViolationException("HandedOutOnce", $"{cursor} of {partition} delivered {offset} twice.");
        }

        if (offset < before)
        {
            throw new ClusterViolationException(
                "CursorNeverGoesBack",
                $"{cursor} of {partition} delivered {offset} after an earlier request had moved it to {before}.");
        }

        handed.Next = Math.Max(handed.Next, offset.Value + 1);
    }

    /// <summary>Records a request with an unknown outcome, which may have consumed a record.</summary>
    public void Unheard(PartitionId partition, CursorName cursor) => Of(partition, cursor).Unheard++;

    /// <summary>The offset after the last delivered record.</summary>
    public Offset Next(PartitionId partition, CursorName cursor) => new(Of(partition, cursor).Next);

    /// <summary>The final check, after the cursor has reached the end of the log.</summary>
    public void Judge(PartitionId partition, CursorName cursor, long start, long end)
    {
        Handed handed = Of(partition, cursor);
        long missing = end - start - handed.Offsets.Count(offset => offset >= start);
        if (handed.Next > end)
        {
            throw new ClusterViolationException(
                "CursorBounds", $"{cursor} of {partition} delivered records up to {handed.Next}, but the log ends at {end}.");
        }

        if (missing > handed.Unheard)
        {
            throw new ClusterViolationException(
                "NothingLeftOut",
                $"{cursor} of {partition} skipped {missing} of {end - start} records, but only {handed.Unheard} responses were lost.");
        }
    }

    private Handed Of(PartitionId partition, CursorName cursor)
    {
        if (!_cursors.TryGetValue((partition, cursor), out Handed? handed))
        {
            _cursors.Add((partition, cursor), handed = new Handed());
        }

        return handed;
    }

    private sealed class Handed
    {
        public HashSet<long> Offsets { get; } = [];

        public long Next { get; set; }

        public int Unheard { get; set; }
    }
}
