using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Scans the journal twice for offline inspection: first to classify each file as clean, torn or corrupt, then to rebuild the store's state
/// from the valid records.
/// </summary>
internal sealed class JournalScanner(
    IFileSystem files,
    TolerantReplay fold,
    List<FoundCorruption> damages,
    ChecksumSeed salt,
    EntryCheck? entries,
    CancellationToken cancellation)
{
    /// <summary>Scans the files. Valid records after a torn write are replayed only if <paramref name="keepsTorn"/> is true.</summary>
    public void Run(IReadOnlyList<InspectedJournalFile> walked, bool keepsTorn)
    {
        foreach (InspectedJournalFile file in walked)
        {
            Walk(file, isLast: ReferenceEquals(file, walked[^1]));
        }

        JournalPosition flushedLater = default;
        for (int i = walked.Count - 1; i >= 0; i--)
        {
            Judge(walked[i], isLast: i == walked.Count - 1, flushedLater);
            JournalPosition here = walked[i].Walk!.FlushedAnywhere;
            flushedLater = here > flushedLater ? here : flushedLater;
        }

        bool isWhole = true;
        foreach (InspectedJournalFile file in walked)
        {
            bool isTorn = file.Walk!.Verdict == JournalVerdict.Torn;
            isWhole = Fold(file, isTorn && !keepsTorn ? file.Walk.StopsAt : file.RecordsEnd, isWhole);
            if (isTorn && !keepsTorn)
            {
                return;
            }
        }
    }

    private void Walk(InspectedJournalFile file, bool isLast)
    {
        JournalScanResult walk = file.Walk = new JournalScanResult();
        using IFile opened = files.Open(file.Path, FileOpening.ExistingReadOnly);
        using var window = new TolerantWindow(opened, file.RecordsEnd, cancellation);
        var scan = new RecordScan(window, HeaderBlock.Bytes, file.Generation!.Value, FileChecksumSeed.OfJournal(salt), entries);
        bool isFailed = false;
        for (ScanStep step = ScanStep.Record; step != ScanStep.End;)
        {
            step = scan.Step();
            if (step == ScanStep.Record)
            {
                Count(walk, scan, isFailed);
                continue;
            }

            // The end of the records is suspicious, except in three cases. A later file's header confirms the end. Or the newest file is
            // full of records. Or the next file's header is lost, and this file ends early without a partly written record.
            bool isWhole = step == ScanStep.End
                && (scan.Position >= window.End ? file.IsEndKnown || isLast : !file.IsEndKnown && !isLast && !scan.WasBegun);
            if (!isFailed)
            {
                isFailed = !isWhole;
                walk.StopsAt = scan.Position;
                walk.StopReason = scan.Reason;
                walk.HasTrace = step == ScanStep.Damage || scan.WasBegun;
            }

            if (!isWhole)
            {
                walk.Suspicions.Add(new FoundCorruption(file.Path, scan.Position, scan.Reason, scan.Owner, scan.Base));
            }
        }

        if (window.UnreadableBytes > 0)
        {
            damages.Add(new FoundCorruption(file.Path, 0, $"{window.UnreadableBytes} bytes of this file are unreadable (I/O error)"));
        }
    }

    private static void Count(JournalScanResult walk, RecordScan scan, bool isFailed)
    {
        FrameHeader frame = scan.Frame;
        walk.Kinds[frame.Kind] = walk.Kinds.GetValueOrDefault(frame.Kind) + 1;
        walk.ValidBytes += frame.Length;
        walk.TraceEnd = scan.Next;
        walk.FlushedAnywhere = frame.FlushedTo > walk.FlushedAnywhere ? frame.FlushedTo : walk.FlushedAnywhere;
        if (isFailed)
        {
            walk.FlushedBehind = frame.FlushedTo > walk.FlushedBehind ? frame.FlushedTo : walk.FlushedBehind;
        }

        if (frame.Kind == RecordKind.Batch && BatchHeader.TryRead(scan.Body, out BatchHeader batch))
        {
            walk.Entries += batch.Count;
        }
    }

    /// <summary>
    /// Classifies a scanned journal file as clean, torn or corrupt, and records the reason. Invalid data is corruption if a later record
    /// shows that it had been flushed.
    /// </summary>
    private void Judge(InspectedJournalFile file, bool isLast, JournalPosition flushedLater)
    {
        JournalScanResult walk = file.Walk!;
        var stop = new JournalPosition(file.Generation!.Value, (int)Math.Min(walk.StopsAt, int.MaxValue));
        JournalPosition flushed = flushedLater > walk.FlushedBehind ? flushedLater : walk.FlushedBehind;
        bool isWhole = walk.Suspicions.Count == 0;
        walk.Verdict = isWhole ? JournalVerdict.Clean : TailPolicy.Judge(stop, flushed, walk.HasTrace || !isLast);
        walk.Evidence = walk.Verdict switch
        {
            JournalVerdict.Corrupt =>
                $"the data is corrupt, not a torn write: a later record shows that the journal was flushed up to {flushed}",
            JournalVerdict.Torn =>
                "no later record shows that this data was flushed: it is a torn write that was never acknowledged as durable",
            _ => null,
        };
        if (walk.Verdict == JournalVerdict.Corrupt)
        {
            // Only invalid data before the known flushed position counts as corruption.
            damages.AddRange(
                walk.Suspicions.Where(found =>
                    new JournalPosition(stop.Generation, (int)Math.Min(found.Position, int.MaxValue)) < flushed));
        }

        if (file.State == JournalFileState.HeaderLost && (!isLast || walk.FlushedAnywhere.Generation >= file.Generation.Value))
        {
            damages.Add(new FoundCorruption(file.Path, 0, $"the journal file's header is corrupt ({file.Check})"));
        }

        if (file.Check == HeaderCheck.Good && file.Length < file.Header.FileBytes)
        {
            damages.Add(
                new FoundCorruption(file.Path, file.Length, $"the file is truncated: it was created with {file.Header.FileBytes} bytes"));
        }
    }

    /// <summary>
    /// Advances the partition's log end offset past a corrupt batch's base offset. Otherwise the loss of the partition's last batch would
    /// leave no offset gap and go unreported.
    /// </summary>
    private void Reach(InspectedJournalFile file, RecordScan scan)
    {
        if (scan is { IsFrameGood: true, Base: { } first }
            && damages.Exists(damage => damage.Path == file.Path && damage.Position == scan.Position))
        {
            fold.Reach(scan.Owner, first.Next);
        }
    }

    /// <summary>
    /// Replays the file's records up to byte <paramref name="end"/>. Returns false if a corrupt record was skipped in this file, or in an
    /// earlier file (<paramref name="isWhole"/> is false).
    /// </summary>
    private bool Fold(InspectedJournalFile file, long end, bool isWhole)
    {
        using IFile opened = files.Open(file.Path, FileOpening.ExistingReadOnly);
        using var window = new TolerantWindow(opened, end, cancellation);
        var scan = new RecordScan(window, HeaderBlock.Bytes, file.Generation!.Value, FileChecksumSeed.OfJournal(salt), entries);
        fold.BeginGeneration();
        for (ScanStep step = scan.Step(); step != ScanStep.End; step = scan.Step())
        {
            if (step != ScanStep.Record)
            {
                isWhole = false;
                fold.Damaged(new JournalPosition(file.Generation!.Value, (int)scan.Position), scan.IsFrameGood ? scan.Owner : null);
                Reach(file, scan);
                continue;
            }

            string? contradiction = scan.Frame.Kind == RecordKind.Batch && BatchHeader.TryRead(scan.Body, out BatchHeader batch)
                ? fold.AddBatch(file, scan.Position, scan.Frame, batch)
                : fold.Apply(scan.Frame, scan.Body);

            // After a corrupt record was skipped, later records may be inconsistent only as a consequence, so do not report them.
            if (contradiction is not null && isWhole)
            {
                damages.Add(new FoundCorruption(file.Path, scan.Position, contradiction, scan.Frame.Partition));
            }
        }

        return isWhole;
    }
}
