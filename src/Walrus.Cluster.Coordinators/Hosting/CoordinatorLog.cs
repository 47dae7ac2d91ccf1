using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;

namespace Walrus.Cluster.Coordinators;

/// <summary>The state replayed from one partition of a coordinator's topic, with its pending requests. Not thread-safe.</summary>
internal sealed class CoordinatorLog<TTable>(bool isWhole, Func<TTable> newTable, TimeProvider time) : IPartitionState
    where TTable : class, ICoordinatorTable
{
    private TTable? _pending;
    private long _pendingNumber;
    private long _lastChange;

    /// <inheritdoc/>
    public bool IsWhole { get; private set; } = isWhole;

    public TTable Table { get; private set; } = newTable();

    /// <summary>The requests without a response yet, such as a JoinGroup that waits for other members.</summary>
    public HashSet<TaskCompletionSource<IKafkaResponse?>> Waiting { get; } = [];

    /// <inheritdoc/>
    public bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record)
    {
        if (CoordinatorEnvelope.Decode(record) is not { } entry)
        {
            return false;
        }

        if (entry.Segment != segment)
        {
            return true; // Skip the record: a coordinator that had already been replaced wrote it.
        }

        switch (entry.Kind)
        {
            case CoordinatorEntryKind.SnapshotBegins:
                (_pending, _pendingNumber) = (newTable(), entry.Number);
                return true;
            case CoordinatorEntryKind.SnapshotEnds:
                if (_pending is { } whole && _pendingNumber == entry.Number)
                {
                    (Table, _pending, IsWhole, _lastChange) = (whole, null, true, 0);
                }

                return true;
            case CoordinatorEntryKind.SnapshotRecord:
                return _pending is null || _pendingNumber != entry.Number || _pending.TryApply(entry.Record, time.GetElapsedTime(0));
            default:
                // An append can fail while later ones succeed. Those changes depend on the missing one, and no response has confirmed them.
                if (entry.Number != 0 && entry.Number != _lastChange + 1)
                {
                    return true;
                }

                _lastChange = entry.Number;
                return Table.TryApply(entry.Record, time.GetElapsedTime(0));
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
        yield return new CoordinatorEnvelope(CoordinatorEntryKind.SnapshotBegins, segment, number, default).Encode();
        foreach (ICoordinatorRecord record in Table.Snapshot())
        {
            yield return new CoordinatorEnvelope(CoordinatorEntryKind.SnapshotRecord, segment, number, record.Encode()).Encode();
        }

        yield return new CoordinatorEnvelope(CoordinatorEntryKind.SnapshotEnds, segment, number, default).Encode();
    }
}
