using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Validates a pack's header, footer and trailer. Also scans its batches on request, or if the footer cannot be rebuilt. The batches of an
/// index-only pack are in its retained journal file.
/// </summary>
internal sealed class PackScanner(
    InspectedPack pack,
    PackOpener opener,
    StoreScanner survey,
    List<FoundCorruption> damages,
    EntryCheck entries,
    CancellationToken cancellation)
{
    private readonly TolerantReplay _state = survey.State;
    private readonly StoreIdentity _identity = survey.Identity!.Value;

    /// <summary>Where each partition's next batch should start. A gap before that batch is intentional, and not lost entries.</summary>
    private readonly Dictionary<PartitionId, Offset> _expected = [];
    private bool _hasInvalidBytes;

    private PieceRank Rank => pack.Published is null ? PieceRank.Unpublished : PieceRank.Published;

    private bool IsRetained => pack.RetainedPath is not null;

    private string BatchesPath => pack.RetainedPath ?? pack.Path;

    private FileChecksumSeed Salts => new(_identity.Salt, IsByPlace: IsRetained);

    /// <summary>Reads every batch if <paramref name="deep"/> is true.</summary>
    public void Look(bool deep)
    {
        using IReadOnlyFile file = Open(pack.Path, isExpected: pack.Length is not null && !pack.IsForeign);
        using IReadOnlyFile? retained = IsRetained ? Open(BatchesPath, isExpected: true) : null;
        using PackReader? reader = TryOpen(file, retained);
        pack.Runs = reader is { HasRebuiltFooter: false } ? reader.Runs : null;
        if (reader is null)
        {
            ScanWhole(retained ?? file);
            opener.ForgetEnds();
            return;
        }

        pack.IsScanned = deep;
        foreach (PackRun run in reader.Runs)
        {
            CutOlderPacks(run.Partition, reader.Source, run.First);
            if (deep)
            {
                ScanRun(retained ?? file, reader, run);
            }
            else
            {
                AddRun(reader, run);
            }
        }

        if (reader.Indexes.Corruption is { } index && pack.Length is not null)
        {
            NoteIfPublished(new FoundCorruption(index.Path, index.Position, $"{index.Reason}; a start rebuilds it from the records"));
        }
    }

    private IReadOnlyFile Open(string path, bool isExpected) =>
        (IReadOnlyFile?)(isExpected ? survey.Files.TryOpen(path, damages) : null) ?? new MissingFile(path);

    /// <summary>Opens the pack. On failure, records the corruption and returns null.</summary>
    private PackReader? TryOpen(IReadOnlyFile file, IReadOnlyFile? retained)
    {
        try
        {
            return pack.Published is { } published
                ? opener.Open(published, file, retained is null ? null : new RetainedFile(retained, pack.RetainedNumber))
                : PackReader.Open(file, _identity, pack.Id, file.Length, StatedFooterCrc(file), retained);
        }
        catch (StoreCorruptException) when (file is MissingFile)
        {
            // The missing file is already reported.
        }
        catch (StoreCorruptException damage)
        {
            NoteIfPublished(new FoundCorruption(damage.Path, damage.Position, damage.Reason));
        }
        catch (FileAccessException unreadable)
        {
            damages.Add(new FoundCorruption(pack.Path, 0, unreadable.Message));
        }

        return null;
    }

    private static uint StatedFooterCrc(IReadOnlyFile file)
    {
        Span<byte> end = stackalloc byte[PackTrailer.Bytes];
        return file.Length >= end.Length
            && file.Read(file.Length - end.Length, end) == end.Length
            && PackTrailer.TryRead(end, out PackTrailer trailer)
            ? trailer.FooterCrc
            : 0;
    }

    /// <summary>Adds a partition's batches as the footer describes them.</summary>
    private void AddRun(PackReader reader, PackRun run)
    {
        Offset limit = _state.LimitOf(run.Partition, reader.Source);
        if (run.First >= limit)
        {
            return; // A log truncation removed all of the partition's entries in this file.
        }

        List<(long From, long To)>? ranges = IsRetained ? RangesOf(reader, run) : null;
        if (ranges is [] && FirstNeeded(run) is not null)
        {
            using IReadOnlyFile file = Open(BatchesPath, isExpected: true);
            ScanRun(file, reader, run);
            return;
        }

        _state.PiecesOf(run.Partition).Add(new Piece(BatchesPath, Rank, reader.Source, run.First, run.Position, Slots: null)
        {
            Ranges = ranges,
            Next = Offset.Min(run.Next, limit),
            End = run.End,
            Bytes = run.Bytes,
            Holes = run.Holes,
        });
        _state.Reach(run.Partition, Offset.Min(run.Next, limit));
    }

    /// <summary>Scans a file that has no usable footer. If its generation is unknown, infers it from the records.</summary>
    private void ScanWhole(IReadOnlyFile file)
    {
        using var window = new TolerantWindow(file, long.MaxValue, cancellation);
        Generation? stated = pack.Published?.Generation ?? (pack.Check == HeaderCheck.Good ? pack.Header.Source : null);
        if (file is MissingFile || (stated ?? HeaderRecovery.FindGeneration(window, Salts)) is not { } source)
        {
            return;
        }

        pack.IsScanned = true;
        ScanRange(new RecordScan(window, HeaderBlock.Bytes, source, Salts, entries), owner: null);
        NoteUnreadable(window);
    }

    private void ScanRun(IReadOnlyFile file, PackReader reader, PackRun run)
    {
        if (FirstNeeded(run) is not { } needed)
        {
            return; // The entries are deleted, and their disk blocks may already be deallocated.
        }

        _expected[run.Partition] = needed;
        long from = QueryIndex(run, () => reader.Seek(run, needed), otherwise: run.Position);
        List<(long From, long To)> ranges = RangesOf(reader, run);
        bool isIndexed = ranges.Count > 0;
        foreach ((long begin, long end) in isIndexed ? ranges.Where(range => range.To > from) : [(run.Position, run.End)])
        {
            using var window = new TolerantWindow(file, end, cancellation);
            RecordScan scan = new(window, Math.Max(begin, from), reader.Source, Salts, entries);
            ScanRange(scan, run.Partition, mayHaveHoles: !isIndexed);
            if (scan.Position < end)
            {
                _ = _expected.Remove(run.Partition);
                NoteIfPublished(new FoundCorruption(BatchesPath, scan.Position, scan.Reason, run.Partition));
            }

            NoteUnreadable(window);
        }

        if (pack.Published is not null)
        {
            _state.Reach(run.Partition, Offset.Min(run.Next, _state.LimitOf(run.Partition, reader.Source)));
        }
    }

    /// <summary>Returns the byte ranges that hold one partition's batches, or none if the index is corrupt and cannot be rebuilt.</summary>
    private List<(long From, long To)> RangesOf(PackReader reader, PackRun run) =>
        QueryIndex(run, () => reader.RangesOf(run).Select(range => (range.Position, range.Position + range.Bytes)).ToList(), []);

    /// <summary>
    /// Returns the partition's first offset in this pack file that is not below the log start offset. Returns null if all of the
    /// partition's entries in the file are deleted.
    /// </summary>
    private Offset? FirstNeeded(in PackRun run) =>
        _state.StartOf(run.Partition) is { } start && start < run.Next ? Offset.Max(start, run.First) : null;

    /// <summary>Adds the valid batches of a byte range to their partitions: those of <paramref name="owner"/>, or else all.</summary>
    private void ScanRange(RecordScan scan, PartitionId? owner, bool mayHaveHoles = true)
    {
        for (ScanStep step = scan.Step(); step != ScanStep.End; step = scan.Step())
        {
            if (step == ScanStep.Record)
            {
                TakeRecord(scan, owner);
            }
            else if (!mayHaveHoles || !scan.IsHole)
            {
                _expected.Clear();
                _hasInvalidBytes = true;
                NoteIfPublished(new FoundCorruption(BatchesPath, scan.Position, scan.Reason, owner ?? scan.Owner, scan.Base));
            }
        }
    }

    private void TakeRecord(RecordScan scan, PartitionId? owner)
    {
        FrameHeader frame = scan.Frame;
        if (IsRetained && (frame.Kind != RecordKind.Batch || frame.Partition != (owner ?? frame.Partition)))
        {
            return; // A journal file mixes the partitions, and also holds metadata records.
        }

        if (!scan.TryReadBatch(out BatchHeader batch))
        {
            damages.Add(new FoundCorruption(BatchesPath, scan.Position, $"unexpected {frame.Kind} record"));
            return;
        }

        pack.ValidBatches++;
        pack.ValidEntries += batch.Count;
        Offset limit = _state.LimitOf(frame.Partition, frame.Generation);
        Offset? from = FindExpected(frame.Partition);
        _expected[frame.Partition] = batch.NextOffset;
        CutOlderPacks(frame.Partition, frame.Generation, batch.BaseOffset);
        if (!_state.PiecesOf(frame.Partition).Add(BatchesPath, Rank, batch, scan.Position, frame, limit, from, IsRetained))
        {
            damages.Add(Problem("a batch is out of order in the pack file"));
        }
        else if (!scan.IsPaddingZero)
        {
            NoteIfPublished(Problem("the pack file has corrupt padding: the padding after a batch is not zero"));
        }

        if (pack.Published is not null && batch.BaseOffset < limit)
        {
            _state.Reach(frame.Partition, Offset.Min(batch.NextOffset, limit));
        }

        FoundCorruption Problem(string reason) => new(BatchesPath, scan.Position, reason, frame.Partition, batch.BaseOffset);
    }

    private void CutOlderPacks(PartitionId partition, Generation source, Offset first)
    {
        if (pack.Published is not null)
        {
            _state.PiecesOf(partition).CutOlderPacks(source, first);
        }
    }

    /// <summary>Returns null if corruption makes the offset unknown.</summary>
    private Offset? FindExpected(PartitionId partition)
    {
        if (_expected.TryGetValue(partition, out Offset expected))
        {
            return expected;
        }

        bool followsOlderPacks = pack is { Published: not null, Runs: null } && !_hasInvalidBytes;
        return followsOlderPacks ? opener.EndOf(partition) : null;
    }

    /// <summary>
    /// Queries a partition's index in this pack file. If the index is corrupt, records the corruption and returns
    /// <paramref name="otherwise"/>.
    /// </summary>
    private T QueryIndex<T>(PackRun run, Func<T> ask, T otherwise)
    {
        try
        {
            return ask();
        }
        catch (StorageException fault)
        {
            var corrupt = fault as StoreCorruptException;
            NoteIfPublished(
                new FoundCorruption(pack.Path, corrupt?.Position ?? run.IndexPosition, corrupt?.Reason ?? fault.Message, run.Partition));
            return otherwise;
        }
    }

    private void NoteUnreadable(TolerantWindow window)
    {
        if (window.UnreadableBytes > 0)
        {
            damages.Add(new FoundCorruption(BatchesPath, 0, $"{window.UnreadableBytes} bytes of this file are unreadable (I/O error)"));
        }
    }

    /// <summary>
    /// Records corruption, but only if the journal references this pack file. An unreferenced file may just be partly written.
    /// </summary>
    private void NoteIfPublished(FoundCorruption damage)
    {
        if (pack.Published is not null)
        {
            damages.Add(damage);
        }
    }
}
