using System.Buffers;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The segment of an internal topic that a coordinator writes to, as its only writer. Remembers the end offset of the acknowledged writes,
/// so that a reload of the coordinator's state can verify that it has read them all.
/// </summary>
public sealed class OwnedSegment(PartitionId partition, SegmentMetadata segment, IClusterView view, IPartitionAppender appender)
{
    private readonly Lock _gate = new();
    private long _acknowledgedEnd = segment.Base.Value;
    private long _deletedTopics;

    /// <summary>The internal topic's partition.</summary>
    public PartitionId Partition => partition;

    /// <summary>The segment's number.</summary>
    public SegmentNumber Number => segment.Number;

    /// <summary>The leader epoch of the segment.</summary>
    public SegmentEpoch Epoch => segment.Epoch;

    /// <summary>True if this is still the partition's last segment in the local metadata.</summary>
    public bool IsLast => view.State.FindPartition(partition)?.Last.Number == Number;

    /// <summary>The segment's base offset.</summary>
    public Offset Base => segment.Base;

    /// <summary>True once an append has been attempted, regardless of its outcome.</summary>
    public bool WasWritten { get; private set; }

    /// <summary>The end offset (exclusive) of the acknowledged records.</summary>
    public Offset AcknowledgedEnd => new(Volatile.Read(ref _acknowledgedEnd));

    /// <summary>The size of the latest snapshot, as far as it has been written. The bytes are an upper bound.</summary>
    internal (long Entries, long Bytes) Snapshot { get; set; }

    /// <summary>Returns the metadata if a topic has been deleted since the last call, and otherwise null.</summary>
    internal ClusterMetadata? FindNewDeletions()
    {
        ClusterMetadata state = view.State;
        long deleted = state.NextTopic.Value - TopicId.First.Value - state.Topics.Count;
        return Interlocked.Exchange(ref _deletedTopics, deleted) == deleted ? null : state;
    }

    /// <summary>
    /// Appends a record to the partition's current segment, which may be newer than this one. Pass the result to
    /// <see cref="TryAcknowledge"/> to check that the record was committed in this segment.
    /// </summary>
    public ValueTask<AppendOutcome> AppendAsync(ReadOnlyMemory<byte> record)
    {
        WasWritten = true;
        return appender.AppendAsync(partition, new ReadOnlySequence<byte>(record));
    }

    /// <summary>
    /// Returns true, and advances <see cref="AcknowledgedEnd"/>, if the append was committed in this segment. An outdated coordinator's
    /// record can land in a later segment. This check always detects that, because the local metadata is at least as new as it was during
    /// the append.
    /// </summary>
    public bool TryAcknowledge(in AppendOutcome outcome)
    {
        Offset at = outcome.Offset;
        if (outcome.Status != AppendStatus.Acknowledged || at < Base || view.State.FindPartition(partition)?.At(at)?.Number != Number)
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
