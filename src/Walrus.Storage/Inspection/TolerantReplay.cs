using Walrus.Storage.Format;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>Replays a corrupt journal from its newest complete checkpoint. Infers the effect of lost records from later records.</summary>
internal sealed class TolerantReplay
{
    private readonly Dictionary<PartitionId, PartitionPieces> _pieces = [];
    private readonly HashSet<PartitionId> _known = [];
    private readonly Dictionary<PartitionId, List<(Generation Since, Offset End)>> _ends = [];
    private CheckpointReader _checkpoint = new();
    private readonly Dictionary<PartitionId, JournalPosition> _seen = [];
    private readonly Dictionary<PartitionId, JournalPosition> _damagedIn = [];
    private PartitionId _unknownFrom = new(1);
    private JournalPosition _restoredAt;
    private JournalPosition _damagedAt;

    public RecoveredStore Store { get; private set; } = new();

    /// <summary>The journal file with the newest complete checkpoint.</summary>
    public Generation CheckpointGeneration => _restoredAt.Generation;

    /// <summary>Partitions with entries but no known topic, ordered by id.</summary>
    public IEnumerable<PartitionPieces> Orphans => _pieces.Values.Where(pieces => IsOrphan(pieces.Id)).OrderBy(pieces => pieces.Id.Value);

    /// <summary>Assembles the partition's batches found in all files into its recoverable and its missing offset ranges.</summary>
    public PartitionSequence SequenceOf(RecoveredPartition partition, Func<Take, Offset, Take>? tighten = null) =>
        PartitionSequence.Of(_pieces.GetValueOrDefault(partition.Id), partition.Start, partition.End, tighten);

    public PartitionPieces PiecesOf(PartitionId id) => _pieces.GetValueOrDefault(id) ?? (_pieces[id] = new PartitionPieces(id));

    /// <summary>True if the partition's creation record is lost and it is not known to be deleted.</summary>
    public bool IsOrphan(PartitionId id) => Store.Find(id) is null && id >= _unknownFrom && !_known.Contains(id);

    /// <summary>Returns a partition's log start offset, or null if the partition is deleted.</summary>
    public Offset? StartOf(PartitionId id) => IsOrphan(id) ? Offset.Zero : Store.Find(id)?.Start;

    /// <summary>
    /// Returns the offset up to which a partition's data in a pack file is still valid, given the truncations and checkpoints written after
    /// the pack's source journal file <paramref name="source"/>.
    /// </summary>
    public Offset LimitOf(PartitionId id, Generation source) =>
        _ends.GetValueOrDefault(id)?.Where(limit => limit.Since > source).Min(limit => (Offset?)limit.End) ?? new Offset(long.MaxValue);

    /// <summary>
    /// Records that the journal is corrupt at this position. An offset gap between batches before and after it may be lost entries.
    /// <paramref name="owner"/> is the only partition that can be affected, if that is known.
    /// </summary>
    public void Damaged(JournalPosition at, PartitionId? owner)
    {
        if (owner is { } partition)
        {
            _damagedIn[partition] = at;
        }
        else
        {
            _damagedAt = at;
        }
    }

    /// <summary>Resets checkpoint parsing for the next journal file.</summary>
    public void BeginGeneration() => _checkpoint = new CheckpointReader();

    /// <summary>
    /// Applies a metadata record. If the record mentions an offset beyond the partition's known log end, first advances the log end to that
    /// offset. Returns a description of any inconsistency, or null on success.
    /// </summary>
    public string? Apply(in FrameHeader frame, ReadOnlySpan<byte> body)
    {
        switch (frame.Kind)
        {
            case RecordKind.CheckpointPart:
                return AddCheckpoint(frame, body);
            case RecordKind.TopicCreated when TopicCreatedBody.TryRead(body, out TopicCreatedBody created):
                return Apply(created);
            case RecordKind.CursorMoved when CursorMovedBody.TryRead(body, out CursorMovedBody moved):
                Reach(frame.Partition, moved.Position);
                break;
            case RecordKind.SegmentSealed when SegmentSealedBody.TryRead(body, out SegmentSealedBody seal):
                Reach(frame.Partition, seal.End);
                break;
            case RecordKind.Trimmed when TrimmedBody.TryRead(body, out TrimmedBody trimmed):
                Reach(frame.Partition, trimmed.Start);
                break;
            case RecordKind.Cut when TruncatedBody.TryRead(body, out TruncatedBody cut):
                Reach(frame.Partition, cut.End);
                Truncate(frame, cut.End);
                break;
        }

        return Store.Apply(frame, body);
    }

    /// <summary>Adds a valid journal batch to its partition. Returns a description of any inconsistency, or null on success.</summary>
    public string? AddBatch(InspectedJournalFile file, long position, in FrameHeader frame, in BatchHeader batch)
    {
        string? contradiction = null;
        if (Store.Find(frame.Partition) is { } partition && batch.BaseOffset < partition.End)
        {
            // The batch overlaps earlier offsets. Assume that the log was truncated and that the truncation record is lost, so keep this
            // batch.
            contradiction = $"the batch at offset {batch.BaseOffset} overlaps an earlier batch";
            Truncate(frame, batch.BaseOffset);
            partition.CutTo(Offset.Max(batch.BaseOffset, partition.Start));
        }

        // An offset gap before this batch is intentional, unless corruption was found since the partition's previous batch.
        JournalPosition previous = _seen.GetValueOrDefault(frame.Partition, _restoredAt);
        bool isHole = _damagedAt <= previous && _damagedIn.GetValueOrDefault(frame.Partition) <= previous;
        Offset? from = isHole ? Store.Find(frame.Partition)?.End : null;
        _seen[frame.Partition] = new JournalPosition(frame.Generation, (int)position);
        if (!PiecesOf(frame.Partition).Add(file.Path, PieceRank.Journal, batch, position, frame, new Offset(long.MaxValue), from))
        {
            return $"the batch at offset {batch.BaseOffset} overlaps an earlier batch";
        }

        Reach(frame.Partition, batch.NextOffset);
        return contradiction;
    }

    /// <summary>Advances the partition's known end offset to at least <paramref name="end"/>.</summary>
    public void Reach(PartitionId id, Offset end)
    {
        if (Store.Find(id) is { } partition && partition.End < end)
        {
            partition.End = end;
        }
    }

    private string? Apply(in TopicCreatedBody created)
    {
        TopicName name = created.Name;
        if (Store.Topics.FirstOrDefault(topic => topic.Name == name) is { Partitions: > 0 } old
            && old.FirstPartition != created.FirstPartition)
        {
            // A topic with this name already exists, so the record of its deletion must have been lost. Apply that deletion now.
            _ = Store.Apply(new TopicDeletedBody(old.Name, old.FirstPartition));
        }

        string? rejection = Store.Apply(created);
        for (int i = 0; rejection is null && i < created.Partitions; i++)
        {
            _ = _known.Add(created.IdOf(i));
        }

        return rejection;
    }

    private void Truncate(in FrameHeader frame, Offset end)
    {
        PiecesOf(frame.Partition).CutTo(end);
        Limit(frame.Partition, frame.Generation, end);
    }

    private void Limit(PartitionId id, Generation since, Offset end) => (_ends.GetValueOrDefault(id) ?? (_ends[id] = [])).Add((since, end));

    private string? AddCheckpoint(in FrameHeader frame, ReadOnlySpan<byte> body)
    {
        if (_checkpoint.Add(body) != CheckpointState.Complete)
        {
            return _checkpoint.State == CheckpointState.Malformed
                ? "a part of the journal's metadata checkpoint is missing or corrupt"
                : null;
        }

        var restored = new RecoveredStore();
        if (restored.Restore(_checkpoint.Items) is { } rejection)
        {
            return rejection;
        }

        _seen.Clear();
        _restoredAt = new JournalPosition(frame.Generation, 0);

        // A complete checkpoint replaces all earlier state. Batches found earlier are valid only up to the log end offsets in the
        // checkpoint.
        Store = restored;
        _unknownFrom = restored.NextPartition;
        foreach (PartitionPieces pieces in _pieces.Values)
        {
            pieces.CutTo(restored.Find(pieces.Id)?.End ?? Offset.Zero);
        }

        foreach (RecoveredPartition partition in restored.Partitions)
        {
            Limit(partition.Id, frame.Generation, partition.End);
        }

        return null;
    }
}
