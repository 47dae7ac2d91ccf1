using Walrus.Storage.Format;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>
/// What a damaged store holds, as far as its journal can be believed: the newest whole checkpoint, and every valid record behind it. Built
/// on the engine's own <see cref="RecoveredStore"/>; where a gap made a record impossible, what it implies is believed instead of refused.
/// </summary>
internal sealed class TolerantReplay
{
    private readonly Dictionary<PartitionId, PartitionPieces> _pieces = [];
    private readonly HashSet<PartitionId> _known = [];
    private readonly Dictionary<PartitionId, List<(Generation Since, Offset End)>> _ends = [];
    private CheckpointReader _checkpoint = new();
    private readonly Dictionary<PartitionId, JournalPosition> _seen = [];
    private PartitionId _unknownFrom = new(1);
    private JournalPosition _restoredAt;
    private JournalPosition _damagedAt;

    public RecoveredStore Store { get; private set; } = new();

    /// <summary>The partitions whose entries count and whose name is lost (<see cref="IsOrphan"/>), by number.</summary>
    public IEnumerable<PartitionPieces> Orphans => _pieces.Values.Where(pieces => IsOrphan(pieces.Id)).OrderBy(pieces => pieces.Id.Value);

    /// <summary>Puts a partition together from all places where its entries were found.</summary>
    public PartitionSequence SequenceOf(RecoveredPartition partition, Func<Take, Offset, Take>? tighten = null) =>
        PartitionSequence.Of(_pieces.GetValueOrDefault(partition.Id), partition.Start, partition.End, tighten);

    public PartitionPieces PiecesOf(PartitionId id) => _pieces.GetValueOrDefault(id) ?? (_pieces[id] = new PartitionPieces(id));

    /// <summary>True for a partition that no readable record created and none can have deleted: its entries count, its name is lost.</summary>
    public bool IsOrphan(PartitionId id) => Store.Find(id) is null && id >= _unknownFrom && !_known.Contains(id);

    /// <summary>
    /// Where what a pack of <paramref name="source"/> holds of the partition ends at the latest: a cut in a later generation took what lies beyond, and
    /// a later checkpoint tells of all cuts before it. Cuts of its own generation and before were made when it was written.
    /// </summary>
    public Offset LimitOf(PartitionId id, Generation source) =>
        _ends.GetValueOrDefault(id)?.Where(limit => limit.Since > source).Min(limit => (Offset?)limit.End) ?? new Offset(long.MaxValue);

    /// <summary>Something of the journal cannot be read here: where offsets are left out across this place, entries may be missing.</summary>
    public void Damaged(JournalPosition at) => _damagedAt = at;

    /// <summary>The records of the next generation follow.</summary>
    public void BeginGeneration() => _checkpoint = new CheckpointReader();

    /// <summary>
    /// Takes over a valid record that is no batch. First makes true what the record implies and a gap may have taken; then applies it as recovery does.
    /// </summary>
    /// <returns>Null, or why it does not fit what came before.</returns>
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
            case RecordKind.Cut when CutBody.TryRead(body, out CutBody cut):
                Reach(frame.Partition, cut.End);
                TakeBack(frame, cut.End);
                break;
        }

        return Store.Apply(frame, body);
    }

    /// <summary>Takes over a valid batch of a journal file.</summary>
    public string? AddBatch(SurveyedJournal file, long position, in FrameHeader frame, in BatchHeader batch)
    {
        string? contradiction = null;
        if (Store.Find(frame.Partition) is { } partition && batch.BaseOffset < partition.End)
        {
            // The record of a cut is lost, if anything can be believed: what was appended later is what the partition held last.
            contradiction = $"a batch begins at offset {batch.BaseOffset}, which an earlier one holds";
            TakeBack(frame, batch.BaseOffset);
            partition.CutTo(Offset.Max(batch.BaseOffset, partition.Start));
        }

        // Where nothing was damaged since the partition's last batch, the offsets between the two never had an entry.
        bool isHole = _damagedAt <= _seen.GetValueOrDefault(frame.Partition, _restoredAt);
        Offset? from = isHole ? Store.Find(frame.Partition)?.End : null;
        _seen[frame.Partition] = new JournalPosition(frame.Generation, (int)position);
        if (!PiecesOf(frame.Partition).Add(file.Path, PieceRank.Journal, batch, position, frame, new Offset(long.MaxValue), from))
        {
            return $"a batch begins at offset {batch.BaseOffset}, which an earlier one holds";
        }

        Reach(frame.Partition, batch.NextOffset);
        return contradiction;
    }

    /// <summary>An entry before <paramref name="end"/> existed.</summary>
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
        if (Store.Topics.FirstOrDefault(topic => topic.Name == name) is { Partitions: > 0 } old && old.FirstPartition != created.FirstPartition)
        {
            // A name is given again only after its topic was deleted: that record is lost.
            _ = Store.Apply(new TopicDeletedBody(old.Name, old.FirstPartition));
        }

        string? refusal = Store.Apply(created);
        for (int i = 0; refusal is null && i < created.Partitions; i++)
        {
            _ = _known.Add(created.IdOf(i));
        }

        return refusal;
    }

    private void TakeBack(in FrameHeader frame, Offset end)
    {
        PiecesOf(frame.Partition).CutTo(end);
        Limit(frame.Partition, frame.Generation, end);
    }

    private void Limit(PartitionId id, Generation since, Offset end) => (_ends.GetValueOrDefault(id) ?? (_ends[id] = [])).Add((since, end));

    private string? AddCheckpoint(in FrameHeader frame, ReadOnlySpan<byte> body)
    {
        if (_checkpoint.Add(body) != CheckpointState.Complete)
        {
            return _checkpoint.State == CheckpointState.Malformed ? "a part of the checkpoint is missing or can not be read" : null;
        }

        var restored = new RecoveredStore();
        if (restored.Restore(_checkpoint.Items) is { } refusal)
        {
            return refusal;
        }

        _seen.Clear();
        _restoredAt = new JournalPosition(frame.Generation, 0);

        // A whole checkpoint is all that counts of what came before it, and says which entries never did.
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
