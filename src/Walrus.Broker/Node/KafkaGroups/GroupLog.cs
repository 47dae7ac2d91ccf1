using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using GroupRecordCodec = Walrus.Kafka.Groups.GroupRecordCodec;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>The group state replayed from one partition of <see cref="GroupTopic"/>, with its pending requests. Not thread-safe.</summary>
internal sealed class GroupLog(bool isWhole, Func<GroupTable> newTable, Func<TimeSpan> now) : IPartitionState
{
    private GroupTable? _pending;
    private long _pendingNumber;

    /// <inheritdoc/>
    public bool IsWhole { get; private set; } = isWhole;

    public GroupTable Table { get; private set; } = newTable();

    /// <summary>The JoinGroup and SyncGroup requests that wait for other members.</summary>
    public HashSet<TaskCompletionSource<IKafkaResponse?>> Waiting { get; } = [];

    /// <inheritdoc/>
    public bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record)
    {
        if (GroupEnvelope.Decode(record) is not { } entry)
        {
            return false;
        }

        if (entry.Segment != segment)
        {
            return true; // A stale coordinator wrote this record.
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
        foreach (TaskCompletionSource<IKafkaResponse?> request in Waiting)
        {
            request.TrySetResult(null);
        }

        Waiting.Clear();
    }

    /// <inheritdoc/>
    public void RemoveDeletedTopics(ClusterMetadata metadata) =>
        Table.ForgetTopics(topic => topic < metadata.NextTopic && metadata.FindTopic(topic) is null);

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
