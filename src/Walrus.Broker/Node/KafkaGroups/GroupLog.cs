using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using GroupRecordCodec = Walrus.Kafka.Groups.GroupRecordCodec;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>
/// The groups of one partition of <see cref="GroupTopic"/>, as its entries say them, and the requests that wait for one of them. For one caller at a time.
/// </summary>
internal sealed class GroupLog(bool isWhole, Func<GroupTable> newTable, Func<TimeSpan> now) : IPartitionState
{
    private GroupTable? _pending;
    private long _pendingNumber;

    /// <inheritdoc/>
    public bool IsWhole { get; private set; } = isWhole;

    /// <summary>The groups.</summary>
    public GroupTable Table { get; private set; } = newTable();

    /// <summary>Requests without an answer: members that wait for one another.</summary>
    public HashSet<TaskCompletionSource<IKafkaAnswer?>> Waiting { get; } = [];

    /// <inheritdoc/>
    public bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record)
    {
        if (GroupEnvelope.Decode(record) is not { } entry)
        {
            return false;
        }

        if (entry.Segment != segment)
        {
            return true; // Its writer had lost the partition when it came here.
        }

        switch (entry.Kind)
        {
            case GroupEntryKind.SnapshotBegins:
                (_pending, _pendingNumber) = (newTable(), entry.Snapshot);
                return true;
            case GroupEntryKind.SnapshotEnds:
                if (_pending is { } whole && _pendingNumber == entry.Snapshot)
                {
                    (Table, _pending, IsWhole) = (whole, null, true);
                }

                return true;
            default:
                GroupTable? into = entry.Kind == GroupEntryKind.Change ? Table : _pendingNumber == entry.Snapshot ? _pending : null;
                if (GroupRecordCodec.Decode(entry.Record) is not { } change)
                {
                    return false;
                }

                into?.Apply(change, now());
                return true;
        }
    }

    /// <inheritdoc/>
    public void Abandon()
    {
        foreach (TaskCompletionSource<IKafkaAnswer?> request in Waiting)
        {
            request.TrySetResult(null);
        }

        Waiting.Clear();
    }

    /// <inheritdoc/>
    public void ForgetGone(ClusterMetadata metadata) => Table.ForgetTopics(topic => topic < metadata.NextTopic && metadata.FindTopic(topic) is null);

    /// <inheritdoc/>
    public IEnumerable<byte[]> Snapshot(SegmentNumber segment, long number)
    {
        yield return new GroupEnvelope(GroupEntryKind.SnapshotBegins, segment, number, default).Encode();
        foreach (GroupRecord record in Table.Snapshot())
        {
            yield return new GroupEnvelope(GroupEntryKind.SnapshotRecord, segment, number, GroupRecordCodec.Encode(record)).Encode();
        }

        yield return new GroupEnvelope(GroupEntryKind.SnapshotEnds, segment, number, default).Encode();
    }
}
