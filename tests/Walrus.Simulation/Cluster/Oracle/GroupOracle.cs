using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks a group whose consumers acknowledge records. It eventually delivers every retained record. It redelivers no record to a request
/// that began after the acknowledgement, and completes no record that was not acknowledged.
/// </summary>
internal sealed class GroupOracle
{
    private readonly HashSet<(PartitionId, long)> _delivered = [];
    private readonly HashSet<(PartitionId, long)> _settled = [];
    private readonly Dictionary<(PartitionId, long), long> _acknowledged = [];
    private long _order;

    /// <summary>Returns the logical time of a new request. That request must not receive records that were acknowledged earlier.</summary>
    public long Ask() => ++_order;

    /// <summary>Records a delivery to a consumer.</summary>
    /// <param name="partition">The record's partition.</param>
    /// <param name="receipt">The delivery's receipt.</param>
    /// <param name="asked">The logical time of the request.</param>
    /// <param name="isByFormerOwner">
    /// Whether the owner was deposed when the response arrived. It may not know of later acknowledgements.
    /// </param>
    public void Deliver(PartitionId partition, DeliveryReceipt receipt, long asked, bool isByFormerOwner)
    {
        _ = _delivered.Add((partition, receipt.Offset.Value));
        if (!isByFormerOwner && _acknowledged.TryGetValue((partition, receipt.Offset.Value), out long when) && when < asked)
        {
            throw new ClusterViolationException(
                "AcknowledgedIsDone", $"{receipt} of {partition} was delivered to a request that began after its acknowledgement.");
        }
    }

    /// <summary>Records that a consumer is about to acknowledge these records. The group may complete them from then on.</summary>
    public void Settling(PartitionId partition, IEnumerable<DeliveryReceipt> receipts) =>
        _settled.UnionWith(receipts.Select(receipt => (partition, receipt.Offset.Value)));

    /// <summary>Records that the group has confirmed these acknowledgements.</summary>
    public void Acknowledge(PartitionId partition, IEnumerable<DeliveryReceipt> receipts)
    {
        _order++;
        foreach (DeliveryReceipt receipt in receipts)
        {
            _ = _acknowledged.TryAdd((partition, receipt.Offset.Value), _order);
        }
    }

    /// <summary>Checks the group's position. A consumer must have acknowledged each retained record below it.</summary>
    public void SeePosition(PartitionId partition, Offset start, Offset position)
    {
        for (long at = start.Value; at < position.Value; at++)
        {
            if (!_settled.Contains((partition, at)))
            {
                throw new ClusterViolationException(
                    "ProgressNeverAhead",
                    $"a group of {partition} has the position {position}, but no consumer acknowledged offset {at}.");
            }
        }
    }

    /// <summary>The final check, after the group has reached the end of the log.</summary>
    public void Judge(PartitionId partition, long start, long end)
    {
        if (Missing(partition, start, end) is [var first, ..])
        {
            throw new ClusterViolationException("DeliveredInTheEnd", $"a group of {partition} never delivered offset {first} of {end}.");
        }

        if (_delivered.Any(item => item.Item1 == partition && item.Item2 >= end))
        {
            throw new ClusterViolationException("CursorBounds", $"a group of {partition} delivered an offset past the log end {end}.");
        }
    }

    /// <summary>Lists the unfinished offsets, for a failure message.</summary>
    public string Describe(PartitionId partition, long start, long end) =>
        $"Never delivered: {string.Join(' ', Missing(partition, start, end))}. No confirmed acknowledgement: "
        + string.Join(' ', Between(start, end).Where(at => !_acknowledged.ContainsKey((partition, at))));

    private long[] Missing(PartitionId partition, long start, long end) =>
        [.. Between(start, end).Where(at => !_delivered.Contains((partition, at)))];

    private static IEnumerable<long> Between(long start, long end) => Enumerable.Range(0, (int)(end - start)).Select(at => start + at);
}
