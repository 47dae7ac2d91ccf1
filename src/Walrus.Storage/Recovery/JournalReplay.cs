using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Scanning;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Validates and replays the journal into a <see cref="RecoveredStore"/>. <see cref="TailPolicy"/> classifies the first invalid record.
/// </summary>
internal sealed class JournalReplay(IReadOnlyList<ChainLink> chain, StoreIdentity identity, StagedTail? tail = null)
{
    private readonly RecoveredStore _store = new();
    private readonly List<JournalFile> _files = [];
    private readonly List<StoreCorruptException> _corruptBatches = [];
    private CheckpointReader _checkpoint = new();
    private long _records;
    private long _bytes;
    private long _entries;
    private RecordKind _lastKind;
    private JournalPosition _flushedTo;
    private JournalPosition _flushedAhead;
    private bool _mayHaveHoles;
    private StoreInstant? _begun;

    /// <summary>Replays all files. Throws <see cref="StoreCorruptException"/> if durable data is corrupt.</summary>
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

    /// <summary>Replays one file. Returns null if its records reach the expected end.</summary>
    private Failure? Walk(int link)
    {
        ScannedFile scanned = chain[link].Scanned;
        Generation generation = scanned.Header.Generation;
        _mayHaveHoles = scanned.Header.Level >= StoreLevels.Holes;
        int end = chain[link].EndMax;
        bool isLast = link == chain.Count - 1;
        _checkpoint = new CheckpointReader();
        _begun = null;

        // The partition indexes must all reference this one instance, because archiving finds a file's batches by reference equality.
        var file = new JournalFile(scanned.File, generation, end);
        _files.Add(file);
        using var window = new JournalWindow(scanned.File, end);
        var reader = new RecordReader(window, generation, FileChecksumSeed.OfJournal(identity.Salt));
        int position = JournalFileHeader.Bytes;
        while (position < end)
        {
            FoundRecord record = reader.At(position);
            if (!record.IsGood
                && isLast
                && tail is not null
                && tail.TryTake(position, end, generation, identity.Salt, out FoundRecord staged))
            {
                // The crashed process wrote this record only to the write buffer. Copy it to the journal.
                scanned.File.Write(position, staged.Bytes[..staged.Frame.PaddedBytes]);
                record = staged;
            }

            FrameHeader frame = record.Frame;
            bool isIndexed = record.IsGood || TryKeepCorrupt(link, position, record);
            string? reason = isIndexed ? Apply(file, position, frame, record.Body, isFirst: link == 0) : ReasonOf(record);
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
            : new Failure(
                position,
                position == end
                    ? "the journal is corrupt: the newest file ends inside its checkpoint"
                    : "the journal is corrupt: this file's last record extends past the end position recorded in the next file's header",
                WasBegun: true);
    }

    /// <summary>
    /// Accepts a flushed batch whose frame is valid and whose body is not. Only reads of that batch then fail, as in a pack, so a cluster
    /// can replace the one replica. The frame's checksum covers the base offset, and the count confirms the last offset.
    /// </summary>
    private bool TryKeepCorrupt(int link, int position, in FoundRecord record)
    {
        if (record.Fault != BatchFault.BadCrc || !BatchHeader.TryRead(record.Body, out BatchHeader header) || header.HasHoles)
        {
            return false;
        }

        JournalPosition at = new(chain[link].Scanned.Header.Generation, position);
        if (_flushedAhead <= at)
        {
            _flushedAhead = SearchFrom(link, position).FlushedTo;
        }

        if (_flushedAhead <= at)
        {
            return false;
        }

        TopicName? topic = _store.Find(record.Frame.Partition)?.Topic;
        _corruptBatches.Add(new StoreCorruptException(chain[link].Scanned.File.Path, position, record.Reason, topic, header.BaseOffset));
        return true;
    }

    /// <summary>
    /// True if the previous record marks a clean shutdown. No record follows it, even if stale bytes happen to look like one.
    /// </summary>
    private bool IsClosedBefore(int position) => _lastKind == RecordKind.Closed && position > JournalFileHeader.Bytes;

    /// <summary>
    /// Returns why a record is invalid. A record that extends past the end of the file's valid data is reported as truncated.
    /// </summary>
    private static string ReasonOf(in FoundRecord record) =>
        record.Frame.Length > record.Bytes.Length ? $"no valid record ({FrameCheck.Truncated})" : record.Reason;

    /// <summary>
    /// Applies a record whose checksum is valid. Returns null on success, or the reason if the file's metadata checkpoint is incomplete or
    /// invalid. Throws <see cref="StoreCorruptException"/> if a later record contradicts the recovered state, because a torn write cannot
    /// cause that.
    /// </summary>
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
            return $"a batch refers to partition {frame.Partition.Value}, which does not exist";
        }

        if (header.BaseOffset < partition.End || (!_mayHaveHoles && (header.HasHoles || header.BaseOffset > partition.End)))
        {
            return $"a batch of topic {partition.Topic} begins at offset {header.BaseOffset}, expected {partition.End}";
        }

        if (_begun is { } begun && partition.TimedIn != frame.Generation)
        {
            // This journal file has no append time for the partition yet, so use the time at which the file was started.
            partition.TimedIn = frame.Generation;
            partition.Times = partition.Times.With(header.BaseOffset, begun.Store);
        }

        partition.AddBatch(
            file, new BatchSlot(header.BaseOffset, header.Span, position, frame.Length, header.MaxTimestamp), header.Span - header.Count);
        _entries += header.Count;
        return null;
    }

    /// <summary>Classifies the point where replay stopped as a clean end, a torn write or corruption.</summary>
    private ReplayResult Conclude(int link, in Failure failure)
    {
        ScannedFile scanned = chain[link].Scanned;
        var position = new JournalPosition(scanned.Header.Generation, failure.Position);
        (JournalPosition flushedTo, long cut) = SearchFrom(link, failure.Position);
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

    /// <summary>Returns how far the valid records from a position on prove the journal flushed, and how many bytes they span.</summary>
    private (JournalPosition FlushedTo, long Bytes) SearchFrom(int link, int position)
    {
        JournalPosition flushedTo = default;
        long bytes = 0;
        for (int i = link; i < chain.Count; i++)
        {
            int from = i == link ? position : JournalFileHeader.Bytes;
            using var window = new JournalWindow(chain[i].Scanned.File, chain[i].EndMax);
            TailEvidence evidence = TailEvidence.Search(window, from, chain[i].Scanned.Header.Generation, identity.Salt);
            flushedTo = evidence.FlushedTo > flushedTo ? evidence.FlushedTo : flushedTo;
            bytes += evidence.TraceEnd - from;
        }

        return (flushedTo, bytes);
    }

    /// <summary>Guesses the partition of a corrupt record from its unverified frame header.</summary>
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
        // Discard a file with a torn checkpoint. The journal then ends in the preceding file.
        bool isCheckpointTorn = _checkpoint.State != CheckpointState.Complete;
        if (isCheckpointTorn && _files.Count == 1 && chain[0].Scanned.Header.Previous != default)
        {
            throw new StoreCorruptException(_files[0].File.Path, end.Offset, "the first checkpoint of the journal is not complete");
        }

        JournalPosition previous = isCheckpointTorn ? chain[_files.Count - 1].Scanned.Header.Previous : end;
        return new ReplayResult(_store, _files, previous, bytesCut, cutAt)
        {
            CorruptBatches = _corruptBatches,
            Records = _records,
            Bytes = _bytes,
            Entries = _entries,
            FlushedTo = _flushedTo,
            WasClean = cutAt is null && _lastKind == RecordKind.Closed,
        };
    }

    private readonly record struct Failure(int Position, string Reason, bool WasBegun);
}

/// <summary>The result of replaying the journal.</summary>
/// <param name="Store">The recovered state.</param>
/// <param name="Files">The replayed files, oldest first.</param>
/// <param name="End">The end of the valid data. The header of the next journal file records it.</param>
/// <param name="BytesCut">The size of the torn write that was discarded from the journal's end.</param>
/// <param name="CutAt">Where the torn write starts, or null if there is none.</param>
internal sealed record ReplayResult(
    RecoveredStore Store, IReadOnlyList<JournalFile> Files, JournalPosition End, long BytesCut, (string Path, long Position)? CutAt)
{
    /// <summary>The batches that were indexed although they are corrupt.</summary>
    public IReadOnlyList<StoreCorruptException> CorruptBatches { get; init; } = [];

    public long Records { get; init; }

    public long Bytes { get; init; }

    public long Entries { get; init; }

    public bool WasClean { get; init; }

    /// <summary>The position up to which the replayed records prove that the journal was flushed. Later data may not be durable.</summary>
    public JournalPosition FlushedTo { get; init; }

    /// <summary>Why the record at <see cref="CutAt"/> was invalid, or null.</summary>
    public string? CutReason { get; init; }
}
