using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The committed cursor and group state of one cursor topic partition. Valid only if <see cref="IsWhole"/>. Not thread-safe.
/// </summary>
internal sealed class CursorTable(bool isWhole) : IPartitionState
{
    /// <summary>Target size of each record into which a coordinator splits a snapshot of its consumer positions.</summary>
    public const int SnapshotPieceBytes = 64 * 1024;

    private Dictionary<CursorKey, CursorPosition> _positions = [];
    private PendingSnapshot? _pending;

    /// <inheritdoc/>
    public bool IsWhole { get; private set; } = isWhole;

    /// <inheritdoc/>
    public bool DetectsSnapshotGaps => true;

    public QueueStateTable Groups { get; private set; } = new();

    public int Count => _positions.Count;

    public IEnumerable<CursorPosition> Cursors => _positions.Values;

    public CursorPosition? Find(in CursorKey key) => _positions.TryGetValue(key, out CursorPosition position) ? position : null;

    /// <inheritdoc/>
    public bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record)
    {
        if (CursorRecordCodec.Decode(record.Span) is not { } read)
        {
            return false;
        }

        Apply(segment, read);
        return true;
    }

    /// <inheritdoc/>
    public void RemoveDeletedTopics(ClusterMetadata metadata)
    {
        foreach (CursorKey gone in _positions.Keys.Where(
            key => key.Partition.Topic < metadata.NextTopic && metadata.FindPartition(key.Partition) is null).ToArray())
        {
            _positions.Remove(gone);
        }

        foreach (QueueKey gone in Groups.Keys.Where(group => group.Topic < metadata.NextTopic && metadata.FindTopic(group.Topic) is null)
            .ToArray())
        {
            Groups.Drop(gone);
        }
    }

    /// <inheritdoc/>
    public IEnumerable<byte[]> Snapshot(SegmentNumber segment, long number) =>
        CursorSnapshot.Records(segment, number, [.. Cursors], [.. Groups.Items], SnapshotPieceBytes)
            .Select(CursorRecordCodec.Encode);

    /// <summary>Applies a record that is stored in <paramref name="segment"/>.</summary>
    public void Apply(SegmentNumber segment, CursorRecord record)
    {
        if (record.Segment != segment)
        {
            return;
        }

        switch (record)
        {
            case CursorMoved { To: var to } when Find(to.Key) is not { } before || to.Position >= before.Position:
                _positions[to.Key] = to;
                break;
            case CursorPlaced placed:
                _positions[placed.To.Key] = placed.To;
                break;
            case CursorDropped dropped:
                _positions.Remove(dropped.Key);
                break;
            case CursorsBegin begin:
                _pending = new PendingSnapshot(begin.Snapshot, begin.Cursors, []);
                break;
            case CursorsPiece piece when _pending?.Number == piece.Snapshot:
                _pending = Add(_pending, piece) ? _pending : null;
                break;
            case QueuesPiece piece when _pending?.Number == piece.Snapshot:
                _pending = Add(_pending, piece) ? _pending : null;
                break;
            case CursorsEnd end when _pending?.Number == end.Snapshot:
                Take(_pending, end);
                _pending = null;
                break;
            default:
                Groups.Apply(record);
                break;
        }
    }

    private static bool Add(PendingSnapshot pending, CursorsPiece piece) =>
        piece.Cursors.All(cursor => pending.Positions.TryAdd(cursor.Key, cursor)) && pending.Count <= pending.Cursors;

    private static bool Add(PendingSnapshot pending, QueuesPiece piece)
    {
        pending.GroupItems += piece.Items.Length;
        return pending.Count <= pending.Cursors && piece.Items.All(item => pending.Groups.TryAdd(item));
    }

    private void Take(PendingSnapshot pending, CursorsEnd end)
    {
        if (pending.Count == pending.Cursors && end.Cursors == pending.Cursors)
        {
            _positions = pending.Positions;
            Groups = pending.Groups;
            IsWhole = true;
        }
    }

    private sealed record PendingSnapshot(long Number, int Cursors, Dictionary<CursorKey, CursorPosition> Positions)
    {
        public QueueStateTable Groups { get; } = new();

        public int GroupItems { get; set; }

        public int Count => Positions.Count + GroupItems;
    }
}
