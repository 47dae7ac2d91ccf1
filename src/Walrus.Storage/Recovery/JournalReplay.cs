using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Walks the chain once, record by record, and applies each to <see cref="RecoveredStore"/>. Every record must have a good frame, a good
/// batch and an offset that its partition has not had; what happens at the first that has not is <see cref="TailPolicy"/>'s to say.
/// </summary>
internal sealed class JournalReplay(IReadOnlyList<ChainLink> chain, StoreIdentity identity, StagedTail? tail = null)
{
    private readonly RecoveredStore _store = new();
    private readonly List<JournalFile> _files = [];
    private CheckpointReader _checkpoint = new();
    private long _records;
    private long _bytes;
    private long _entries;
    private RecordKind _lastKind;
    private JournalPosition _flushedTo;
    private bool _mayHaveHoles;
    private StoreInstant? _begun;

    /// <summary>Reads the whole chain.</summary>
    /// <exception cref="StoreCorruptException">Something that was durable can not be read as it was written.</exception>
    public ReplayResult Run()
    {
        for (int i = 0; i < chain.Count; i++)
        {
            if (Walk(i) is { } failure)
            {
                return Conclude(i, failure);
            }
        }

        JournalFile last = _files[^1];
        return Result(last.EndPosition, bytesCut: 0, cutAt: null);
    }

    /// <summary>Applies the records of one file. Null when they go to the place where the next file begins.</summary>
    private Failure? Walk(int link)
    {
        ScannedFile scanned = chain[link].Scanned;
        Generation generation = scanned.Header.Generation;
        _mayHaveHoles = scanned.Header.Level >= StoreLevels.Holes;
        int end = chain[link].EndMax;
        bool isLast = link == chain.Count - 1;
        _checkpoint = new CheckpointReader();
        _begun = null;

        // The same object that the runs in it name: the packer looks for them by it.
        var file = new JournalFile(scanned.File, generation, end);
        _files.Add(file);
        using var window = new JournalWindow(scanned.File, end);
        var reader = new RecordReader(window, generation, RecordSalt.OfJournal(identity.Salt));
        int position = JournalFileHeader.Bytes;
        while (position < end)
        {
            FoundRecord record = reader.At(position);
            if (!record.IsGood && isLast && tail is not null && tail.TryTake(position, end, generation, identity.Salt, out FoundRecord staged))
            {
                // The process that was killed had put the record into the stage only: it goes to the file now.
                scanned.File.Write(position, staged.Bytes[..staged.Frame.PaddedBytes]);
                record = staged;
            }

            FrameHeader frame = record.Frame;
            string? reason = record.IsGood ? Apply(file, position, frame, record.Body, isFirst: link == 0) : ReasonOf(record);
            if (reason is not null)
            {
                file.EndAt(position);
                return new Failure(position, reason, WasBegun: !IsClosedBefore(position) && RecordFrame.Names(record.Bytes, generation));
            }

            _lastKind = frame.Kind;
            _flushedTo = frame.FlushedTo > _flushedTo ? frame.FlushedTo : _flushedTo;
            _records++;
            _bytes += frame.Length;
            position += RecordFrame.PaddedBytes(frame.Length);
        }

        return position == end && (!isLast || _checkpoint.State == CheckpointState.Complete)
            ? null
            : new Failure(position, "the journal goes on in the next file before this one's last record ends", WasBegun: true);
    }

    /// <summary>
    /// Nothing is written behind the record of an orderly close: where bytes there name the generation, some number of an older use is the same by chance.
    /// </summary>
    private bool IsClosedBefore(int position) => _lastKind == RecordKind.Closed && position > JournalFileHeader.Bytes;

    /// <summary>Why there is no valid record here. A batch that reaches beyond the end of the file's records is no record at all to recovery.</summary>
    private static string ReasonOf(in FoundRecord record) =>
        record.Frame.Length > record.Bytes.Length ? $"no valid record ({FrameCheck.Truncated})" : record.Reason;

    /// <summary>Applies a record whose checksums are right. One that does not fit is no torn write: it means damage or a defect.</summary>
    /// <exception cref="StoreCorruptException">The record contradicts what came before it.</exception>
    private string? Apply(JournalFile file, int position, in FrameHeader frame, ReadOnlySpan<byte> body, bool isFirst)
    {
        if (_checkpoint.State != CheckpointState.Complete)
        {
            return frame.Kind == RecordKind.CheckpointPart
                ? AddCheckpoint(body, isFirst)
                : "the checkpoint at the beginning of the file is not complete";
        }

        string? contradiction = frame.Kind == RecordKind.Batch ? ApplyBatch(file, position, frame, body) : _store.Apply(frame, body);
        return contradiction is null ? null : throw new StoreCorruptException(file.File.Path, position, contradiction);
    }

    private string? AddCheckpoint(ReadOnlySpan<byte> body, bool isFirst)
    {
        CheckpointState state = _checkpoint.Add(body);
        if (state != CheckpointState.Complete)
        {
            return state == CheckpointState.Malformed ? RecoveredStore.Unreadable(RecordKind.CheckpointPart) : null;
        }

        _begun = _checkpoint.Items.OfType<CheckpointItem.Clock>().FirstOrDefault()?.Body;
        return isFirst ? _store.Restore(_checkpoint.Items) : _begun is { } now ? _store.Apply(now) : null;
    }

    private string? ApplyBatch(JournalFile file, int position, in FrameHeader frame, ReadOnlySpan<byte> batch)
    {
        _ = BatchHeader.TryRead(batch, out BatchHeader header);
        if (_store.Find(frame.Partition) is not { } partition)
        {
            return $"a batch is of partition {frame.Partition.Value}, which does not exist";
        }

        if (header.BaseOffset < partition.End || (!_mayHaveHoles && (header.HasHoles || header.BaseOffset > partition.End)))
        {
            return $"a batch of topic {partition.Topic} begins at offset {header.BaseOffset}, expected {partition.End}";
        }

        if (_begun is { } begun && partition.TimedIn != frame.Generation)
        {
            // Nothing was written down since this use of the file began, or it would stand here: it was hardly later.
            partition.TimedIn = frame.Generation;
            partition.Times = partition.Times.With(header.BaseOffset, begun.Store);
        }

        partition.AddBatch(file, new BatchSlot(header.BaseOffset, header.Span, position, frame.Length, header.MaxTimestamp), header.Span - header.Count);
        _entries += header.Count;
        return null;
    }

    /// <summary>The walk stopped in file <paramref name="link"/>: decides whether that is the end, a torn end, or damage.</summary>
    private ReplayResult Conclude(int link, in Failure failure)
    {
        ScannedFile scanned = chain[link].Scanned;
        var position = new JournalPosition(scanned.Header.Generation, failure.Position);
        JournalPosition flushedTo = default;
        long cut = 0;
        for (int i = link; i < chain.Count; i++)
        {
            int from = i == link ? failure.Position : JournalFileHeader.Bytes;
            using var window = new JournalWindow(chain[i].Scanned.File, chain[i].EndMax);
            TailEvidence evidence = TailEvidence.Search(window, from, chain[i].Scanned.Header.Generation, identity.Salt);
            flushedTo = evidence.FlushedTo > flushedTo ? evidence.FlushedTo : flushedTo;
            cut += evidence.TraceEnd - from;
        }

        bool hasTrace = failure.WasBegun || cut > 0 || link < chain.Count - 1;
        switch (TailPolicy.Judge(position, flushedTo, hasTrace))
        {
            case JournalVerdict.Corrupt:
                RecoveredPartition? owner = OwnerOf(scanned, failure.Position);
                throw new StoreCorruptException(scanned.File.Path, failure.Position, failure.Reason, owner?.Topic, owner?.End);
            case JournalVerdict.Clean:
                return Result(position, bytesCut: 0, cutAt: null);
            default:
                return Result(position, Math.Max(cut, 1), (scanned.File.Path, failure.Position)) with { CutReason = failure.Reason };
        }
    }

    /// <summary>Whose record seems to stand at the failing place, as far as its damaged frame can tell.</summary>
    private RecoveredPartition? OwnerOf(in ScannedFile scanned, int position)
    {
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        if (position + frame.Length > scanned.File.Length)
        {
            return null;
        }

        scanned.File.Read(position, frame);
        return _store.Find(RecordFrame.PartitionOf(frame));
    }

    private ReplayResult Result(JournalPosition end, long bytesCut, (string Path, long Position)? cutAt)
    {
        // A file whose checkpoint never got to the disk whole holds nothing: the journal ends where that file was to take over.
        bool isCheckpointTorn = _checkpoint.State != CheckpointState.Complete;
        if (isCheckpointTorn && _files.Count == 1 && chain[0].Scanned.Header.Previous != default)
        {
            throw new StoreCorruptException(_files[0].File.Path, end.Offset, "the first checkpoint of the journal is not complete");
        }

        JournalPosition previous = isCheckpointTorn ? chain[_files.Count - 1].Scanned.Header.Previous : end;
        return new ReplayResult(_store, _files, previous, bytesCut, cutAt)
        {
            Records = _records,
            Bytes = _bytes,
            Entries = _entries,
            FlushedTo = _flushedTo,
            WasClean = cutAt is null && _lastKind == RecordKind.Closed,
        };
    }

    private readonly record struct Failure(int Position, string Reason, bool WasBegun);
}

/// <summary>What the walk found.</summary>
/// <param name="Store">The state.</param>
/// <param name="Files">The files walked, oldest first, each ending where its last good record ends.</param>
/// <param name="End">Where the journal ends for good: the next generation's header cuts it there.</param>
/// <param name="BytesCut">Bytes behind it that were begun and never durable.</param>
/// <param name="CutAt">Where they begin.</param>
internal sealed record ReplayResult(
    RecoveredStore Store, IReadOnlyList<JournalFile> Files, JournalPosition End, long BytesCut, (string Path, long Position)? CutAt)
{
    public long Records { get; init; }

    public long Bytes { get; init; }

    public long Entries { get; init; }

    public bool WasClean { get; init; }

    /// <summary>Up to where records say that the journal was flushed; what lies behind it may be on the disk or not.</summary>
    public JournalPosition FlushedTo { get; init; }

    /// <summary>What stood at <see cref="CutAt"/>; null when nothing was cut.</summary>
    public string? CutReason { get; init; }
}
