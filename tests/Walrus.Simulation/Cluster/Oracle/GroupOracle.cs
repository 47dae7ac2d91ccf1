using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// What a group delivered to those who acknowledge: everything in the end that was not given up; nothing again that was acknowledged before
/// somebody asked; and nothing counts as done with that nobody acknowledged.
/// </summary>
internal sealed class GroupOracle
{
    private readonly HashSet<(PartitionId, long)> _delivered = [];
    private readonly HashSet<(PartitionId, long)> _settled = [];
    private readonly Dictionary<(PartitionId, long), long> _acknowledged = [];
    private long _order;

    /// <summary>Somebody asks for entries: what was acknowledged until now is not for him.</summary>
    public long Ask() => ++_order;

    /// <summary>A consumer was given an entry.</summary>
    /// <param name="partition">Whose.</param>
    /// <param name="receipt">Which.</param>
    /// <param name="asked">When it asked.</param>
    /// <param name="isByFormerOwner">
    /// Whether the owner had been replaced when the answer was heard: that one may not know what was acknowledged since.
    /// </param>
    public void Deliver(PartitionId partition, DeliveryReceipt receipt, long asked, bool isByFormerOwner)
    {
        _ = _delivered.Add((partition, receipt.Offset.Value));
        if (!isByFormerOwner && _acknowledged.TryGetValue((partition, receipt.Offset.Value), out long when) && when < asked)
        {
            throw new ClusterViolationException(
                "AcknowledgedIsDone", $"{receipt} of {partition} was delivered to somebody who asked after it had been acknowledged.");
        }
    }

    /// <summary>A consumer is about to say that it is done with these: from here on the group may take them for that.</summary>
    public void Settling(PartitionId partition, IEnumerable<DeliveryReceipt> receipts) =>
        _settled.UnionWith(receipts.Select(receipt => (partition, receipt.Offset.Value)));

    /// <summary>A consumer heard that these are done with.</summary>
    public void Acknowledge(PartitionId partition, IEnumerable<DeliveryReceipt> receipts)
    {
        _order++;
        foreach (DeliveryReceipt receipt in receipts)
        {
            _ = _acknowledged.TryAdd((partition, receipt.Offset.Value), _order);
        }
    }

    /// <summary>
    /// The group says that everything before is done with: then somebody has said so of each of them, from where the partition begins.
    /// </summary>
    public void SeePosition(PartitionId partition, Offset start, Offset position)
    {
        for (long at = start.Value; at < position.Value; at++)
        {
            if (!_settled.Contains((partition, at)))
            {
                throw new ClusterViolationException(
                    "ProgressNeverAhead",
                    $"a group of {partition} is done with everything before {position}, and nobody ever acknowledged {at}.");
            }
        }
    }

    /// <summary>At the end, when the group has nothing more to give.</summary>
    public void Judge(PartitionId partition, long start, long end)
    {
        if (Missing(partition, start, end) is [var first, ..])
        {
            throw new ClusterViolationException("DeliveredInTheEnd", $"a group of {partition} never delivered {first}; the end is {end}.");
        }

        if (_delivered.Any(item => item.Item1 == partition && item.Item2 >= end))
        {
            throw new ClusterViolationException("CursorBounds", $"a group of {partition} delivered what is not there; the end is {end}.");
        }
    }

    /// <summary>For people.</summary>
    public string Describe(PartitionId partition, long start, long end) =>
        $"Never delivered: {string.Join(' ', Missing(partition, start, end))}; never acknowledged for certain: "
        + string.Join(' ', Between(start, end).Where(at => !_acknowledged.ContainsKey((partition, at))));

    private long[] Missing(PartitionId partition, long start, long end) =>
        [.. Between(start, end).Where(at => !_delivered.Contains((partition, at)))];

    private static IEnumerable<long> Between(long start, long end) => Enumerable.Range(0, (int)(end - start)).Select(at => start + at);
}
