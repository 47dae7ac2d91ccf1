using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;

namespace Walrus.Broker.Node.Coordinators;

/// <summary>The state replayed from one partition of a coordinator's topic, with its pending requests. Not thread-safe.</summary>
internal sealed class CoordinatorLog<TTable>(bool isWhole, Func<TTable> newTable, TimeProvider time) : IPartitionState
    where TTable : class, ICoordinatorTable
{
    private TTable? _pending;
    private long _pendingNumber;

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
                (_pending, _pendingNumber) = (newTable(), entry.Snapshot);
                return true;
            case CoordinatorEntryKind.SnapshotEnds:
                if (_pending is { } whole && _pendingNumber == entry.Snapshot)
                {
                    (Table, _pending, IsWhole) = (whole, null, true);
                }

                return true;
            default:
                TTable? into = entry.Kind == CoordinatorEntryKind.Change ? Table : _pendingNumber == entry.Snapshot ? _pending : null;
                return into?.TryApply(entry.Record, time.GetElapsedTime(0)) ?? true;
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
