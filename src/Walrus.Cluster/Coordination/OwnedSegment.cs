using System.Buffers;

namespace Walrus.Cluster;

/// <summary>
/// The segment of an internal topic that an owner writes, for as long as this node leads it. No other node writes it, so what was acknowledged in it is what
/// its owners know. Kept over a load that is repeated, because that must find all of it again.
/// </summary>
public sealed class OwnedSegment(PartitionId partition, SegmentMetadata segment, IClusterView view, IPartitionAppender appender)
{
    private readonly Lock _gate = new();
    private long _acknowledgedEnd = segment.Base.Value;

    /// <summary>The partition.</summary>
    public PartitionId Partition => partition;

    /// <summary>The segment's number.</summary>
    public SegmentNumber Number => segment.Number;

    /// <summary>The epoch in which this node leads it.</summary>
    public SegmentEpoch Epoch => segment.Epoch;

    /// <summary>Whether it is still the partition's last segment in this node's metadata.</summary>
    public bool IsLast => view.State.FindPartition(partition)?.Last.Number == Number;

    /// <summary>Its first offset.</summary>
    public Offset Base => segment.Base;

    /// <summary>True once something was to be appended, whatever became of it.</summary>
    public bool WasWritten { get; private set; }

    /// <summary>After the last entry that is known to be acknowledged.</summary>
    public Offset AcknowledgedEnd => new(Volatile.Read(ref _acknowledgedEnd));

    /// <summary>Appends to the partition's open segment, whichever that is by then; <see cref="TryAcknowledge"/> says whether it was this one.</summary>
    public ValueTask<AppendOutcome> AppendAsync(ReadOnlyMemory<byte> record)
    {
        WasWritten = true;
        return appender.AppendAsync(partition, new ReadOnlySequence<byte>(record));
    }

    /// <summary>
    /// Notes the end of an append; false when it is not acknowledged in this segment. The view is at least as new as the lease by which the entry went to
    /// another one, so an owner that was not told yet learns here that it is one no longer.
    /// </summary>
    public bool TryAcknowledge(in AppendOutcome outcome)
    {
        Offset at = outcome.Offset;
        if (outcome.Fate != AppendFate.Acknowledged || at < Base || view.State.FindPartition(partition)?.At(at)?.Number != Number)
        {
            return false;
        }

        lock (_gate)
        {
            Volatile.Write(ref _acknowledgedEnd, Math.Max(_acknowledgedEnd, at.Next.Value));
        }

        return true;
    }
}
