using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Collects individual offsets into ranges per partition. Fastest for consecutive offsets.</summary>
internal sealed class AckedRuns
{
    private readonly List<(PartitionNumber Partition, OffsetRange Range)> _runs = [];

    public bool IsEmpty => _runs.Count == 0;

    /// <summary>Adds an offset. Duplicates are allowed.</summary>
    public void Add(PartitionNumber partition, Offset at)
    {
        if (_runs is [.., var last] && last.Partition == partition && last.Range.To == at)
        {
            _runs[^1] = (partition, last.Range with { To = at.Next });
        }
        else
        {
            _runs.Add((partition, new OffsetRange(at, at.Next)));
        }
    }

    /// <summary>
    /// Groups the collected offset ranges by partition, in the form in which acknowledgements are stored. <paramref name="of"/> supplies
    /// the group's current delivery state and is called once per partition.
    /// </summary>
    public ImmutableArray<AckedPart> ToParts(Func<PartitionNumber, Deliveries> of) =>
    [
        .. _runs.GroupBy(static run => run.Partition, static run => run.Range)
            .Select(part => (Runs: part, Known: of(part.Key)))
            .Select(static part =>
                AckedPart.Of(part.Runs.Key, part.Known.Acked.Position, part.Runs.OrderBy(static range => range.From), part.Known.Newest)),
    ];
}
