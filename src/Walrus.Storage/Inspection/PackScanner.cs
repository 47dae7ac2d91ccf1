using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>Validates a pack's header, footer and trailer. Also scans its batches on request or if the footer is corrupt.</summary>
internal sealed class PackScanner(
    InspectedPack pack, ReadOnlyFiles files, TolerantReplay fold, List<FoundCorruption> damages, StoreIdentity identity, EntryCheck entries,
    CancellationToken cancellation)
{
    private PieceRank Rank => pack.Published is null ? PieceRank.Unpublished : PieceRank.Published;

    /// <summary>
    /// Inspects a pack (an immutable data file). If the pack is only an index, also inspects the journal file that holds its batches. Reads
    /// every batch if <paramref name="deep"/> is true.
    /// </summary>
    public void Look(bool deep)
    {
        using IFile? file = pack.Length is null ? null : files.TryOpen(pack.Path, damages);
        using PackReader? reader = file is null ? null : TryOpen(file);
        pack.Runs = reader?.Runs;
        if (deep || reader is null)
        {
            if (file is not null && reader is not { IsIndexOnly: true })
            {
                Scan(file, pack.Path, reader, pack.Check == HeaderCheck.Good ? pack.Header.Source : null);
            }

            if (pack.RetainedPath is { } retained && (reader is null || reader.IsIndexOnly))
            {
                ScanRetained(retained, reader);
            }

            return;
        }

        foreach (PackRun run in reader.Runs)
        {
            Offset limit = fold.LimitOf(run.Partition, reader.Source);
            if (run.First >= limit)
            {
                continue; // A log truncation removed all of the partition's entries in this file.
            }

            fold.PiecesOf(run.Partition).Add(new Piece(reader.BatchesPath, Rank, reader.Source, run.First, run.Position, Slots: null)
            {
                Ranges = reader.IsIndexOnly ? RangesOf(reader, run) : null,
                Next = Offset.Min(run.Next, limit),
                End = run.End,
                Bytes = run.Bytes,
                Holes = run.Holes,
            });
            fold.Reach(run.Partition, Offset.Min(run.Next, limit));
        }
    }

    /// <summary>Opens the pack. On failure, records the corruption and returns null.</summary>
    private PackReader? TryOpen(IFile file)
    {
        try
        {
            (long bytes, uint footerCrc) = pack.Published is { } published
                ? (published.FileBytes, published.FooterCrc)
                : (file.Length, StatedFooterCrc(file));
            return PackReader.Open(
                file, identity, pack.Id, bytes, footerCrc, _ => files.Open(pack.RetainedPath ?? pack.Path, FileOpening.ExistingReadOnly));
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

    private static uint StatedFooterCrc(IFile file)
    {
        Span<byte> end = stackalloc byte[PackTrailer.Bytes];
        return file.Length >= end.Length
            && file.Read(file.Length - end.Length, end) == end.Length
            && PackTrailer.TryRead(end, out PackTrailer trailer)
            ? trailer.FooterCrc
            : 0;
    }

    /// <summary>
    /// Scans the batches of each partition listed in the footer, or the whole file if there is no valid footer. If the source journal
    /// file's generation (sequence number) is unknown, infers it from the records.
    /// </summary>
    private void Scan(IFile file, string path, PackReader? reader, Generation? generation)
    {
        FileChecksumSeed salts = path == pack.Path ? FileChecksumSeed.OfPack(identity.Salt) : FileChecksumSeed.OfJournal(identity.Salt);
        using var window = new TolerantWindow(file, long.MaxValue, cancellation);
        if ((generation ?? HeaderRecovery.FindGeneration(window, salts)) is not { } source)
        {
            return;
        }

        pack.IsScanned = true;
        if (reader is null)
        {
            _ = ScanRange(path, new RecordScan(window, HeaderBlock.Bytes, source, salts, entries), end: null, first: null);
        }

        long unreadable = window.UnreadableBytes;
        foreach (PackRun run in reader?.Runs ?? [])
        {
            if (FirstNeeded(run) is not { } needed)
            {
                continue; // The entries are deleted, and their disk blocks may already be deallocated.
            }

            Offset? first = needed;
            long from = QueryIndex(run, () => reader!.Seek(run, needed), otherwise: run.Position);
            foreach ((long begin, long end) in RangesOf(reader!, run).Where(range => range.To > from))
            {
                using var part = new TolerantWindow(file, end, cancellation);
                first = ScanRange(path, new RecordScan(part, Math.Max(begin, from), source, salts, entries), end, first);
                unreadable += part.UnreadableBytes;
            }
        }

        if (unreadable > 0)
        {
            damages.Add(new FoundCorruption(path, 0, $"{unreadable} bytes of this file are unreadable (I/O error)"));
        }
    }

    /// <summary>
    /// Scans the batches in a journal file that is kept as long-term storage. Such a file never contains entries that were truncated from
    /// the log before it was archived.
    /// </summary>
    private void ScanRetained(string path, PackReader? reader)
    {
        using IFile? file = files.TryOpen(path, damages);
        if (file is not null && (reader?.Source ?? pack.Published?.Generation) is { } source)
        {
            Scan(file, path, reader, source);
        }
    }

    /// <summary>
    /// Returns the byte ranges that hold one partition's batches in this pack file. If the index is corrupt, returns one range that spans
    /// them all.
    /// </summary>
    private List<(long From, long To)> RangesOf(PackReader reader, PackRun run) =>
        QueryIndex(
            run,
            () => reader.RangesOf(run).Select(range => (range.Position, range.Position + range.Bytes)).ToList(),
            [(run.Position, run.End)]);

    /// <summary>
    /// Returns the partition's first offset in this pack file that is not below the log start offset. Returns null if all of the
    /// partition's entries in the file are deleted.
    /// </summary>
    private Offset? FirstNeeded(in PackRun run)
    {
        if (fold.IsOrphan(run.Partition))
        {
            return run.First;
        }

        return fold.Store.Find(run.Partition) is { } partition && partition.Start < run.Next
            ? Offset.Max(partition.Start, run.First)
            : null;
    }

    /// <summary>
    /// Scans a byte range and adds its valid batches to their partitions. Returns the offset at which the next batch should start, or null
    /// if corruption makes that offset unknown.
    /// </summary>
    private Offset? ScanRange(string path, RecordScan scan, long? end, Offset? first)
    {
        PartitionId partition = PartitionId.None;
        for (ScanStep step = scan.Step(); step != ScanStep.End; step = scan.Step())
        {
            if (step == ScanStep.Record)
            {
                // Without a footer, one scan covers several partitions, so reset the expected offset when the partition changes.
                first = scan.Frame.Partition == partition || end is not null ? first : null;
                partition = scan.Frame.Partition;
                first = TakeRecord(path, scan, first);
                continue;
            }

            first = null;
            NoteIfPublished(new FoundCorruption(path, scan.Position, scan.Reason, scan.Owner, scan.Base));
        }

        if (end is { } wanted && scan.Position < wanted && pack.Published is not null)
        {
            damages.Add(new FoundCorruption(path, scan.Position, scan.Reason, scan.Owner));
            return null;
        }

        return first;
    }

    /// <summary>
    /// Adds the current batch to its partition and returns the batch's end offset. Returns null if the record is not a batch but should be.
    /// </summary>
    private Offset? TakeRecord(string path, RecordScan scan, Offset? from)
    {
        FrameHeader frame = scan.Frame;
        bool isRetained = path != pack.Path;
        if (isRetained && frame.Kind != RecordKind.Batch)
        {
            return from; // A journal file also holds metadata records. Skip them.
        }

        if (frame.Kind != RecordKind.Batch || !BatchHeader.TryRead(scan.Body, out BatchHeader batch))
        {
            damages.Add(new FoundCorruption(path, scan.Position, $"unexpected {frame.Kind} record"));
            return null;
        }

        pack.ValidBatches++;
        pack.ValidEntries += batch.Count;
        Offset limit = fold.LimitOf(frame.Partition, frame.Generation);
        if (!fold.PiecesOf(frame.Partition).Add(path, Rank, batch, scan.Position, frame, limit, from, isRetained))
        {
            damages.Add(
                new FoundCorruption(path, scan.Position, "a batch is out of order in the pack file", frame.Partition, batch.BaseOffset));
        }
        else if (!scan.IsPaddingZero)
        {
            NoteIfPublished(
                new FoundCorruption(
                    path,
                    scan.Position,
                    "the pack file has corrupt padding: the padding after a batch is not zero",
                    frame.Partition,
                    batch.BaseOffset));
        }

        if (pack.Published is not null && batch.BaseOffset < limit)
        {
            fold.Reach(frame.Partition, Offset.Min(batch.NextOffset, limit));
        }

        return batch.NextOffset;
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
