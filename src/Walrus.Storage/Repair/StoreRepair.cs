using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Repair;

/// <summary>Scans a corrupt store, writes a new store and verifies it. Removes the output on failure.</summary>
internal sealed class StoreRepair(IFileSystem files, RepairOptions options, Func<StoreIdentity> newIdentity, TimeProvider time)
{
    private readonly StoreFolders _from = FoldersAt(options.Directory);
    private readonly StoreFolders _to = FoldersAt(options.To);

    /// <summary>Runs the repair. The corrupt store must not be written meanwhile.</summary>
    public RepairReport Run(CancellationToken cancellation)
    {
        CheckTarget();
        StoreScanner survey = StoreScanner.Run(files, _from, deep: true, keepsTorn: true, cancellation);
        if (survey.Identity is not { } identity)
        {
            throw new RepairFailedException(
                $"Nothing in '{_from.Root}' can be salvaged: no file header is readable, and no record identifies its store.");
        }

        using Codecs codecs = new();
        var decompressor = new BatchDecompressor(codecs);
        using var reader = new PieceReader(survey.Files, identity.Salt, decompressor, cancellation);
        FormatLevel level = LevelOf(survey);
        RepairPlan plan = new RepairPlanner(survey.State, topic => KeepOf(topic, level), reader.Tighten).Plan();
        if (MayHaveLostAnEnd(survey, plan))
        {
            plan = plan with { Values = plan.Values.Where(value => value.Key != options.OmitsAfterLoss).ToDictionary() };
        }

        files.CreateDirectory(_to.Root);
        using IDisposable held = files.Lock(_to.Lock);
        CheckEmpty();
        files.CreateDirectory(_to.Journal);
        files.CreateDirectory(_to.Packs);
        using var writer = new StoreWriter(files, _to, IdentityAfter(identity, plan), level, decompressor);
        long entries;
        try
        {
            Copy(plan, reader, writer);
            writer.Finish(plan, FileBytes(survey), EntryTimestamp.From(time.GetUtcNow()));
            entries = ReadBack(plan, cancellation);
        }
        catch
        {
            writer.Undo();
            throw;
        }

        return new RepairReport
        {
            Directory = _from.Root,
            To = _to.Root,
            Keep = options.Keep,
            Topics = plan.Report,
            Damages = [.. survey.Damages.Distinct()],
            MayHaveLostMore = survey.HasUnknownLosses,
            Entries = entries,
            Bytes = writer.Bytes,
        };
    }

    /// <summary>
    /// Chooses the repaired store's identity. The checksum seed is always new, so that files of the two stores cannot be mixed.
    /// </summary>
    private StoreIdentity IdentityAfter(StoreIdentity old, RepairPlan plan) =>
        old.Id != Guid.Empty && options.KeepsId(plan.Values) ? newIdentity() with { Id = old.Id } : newIdentity();

    private RepairKeep KeepOf(TopicName topic, FormatLevel level) =>
        options.Keep == RepairKeep.All && (level < StoreLevels.Holes || options.MustBeContiguous(topic))
            ? RepairKeep.Oldest
            : options.Keep;

    private static bool MayHaveLostAnEnd(StoreScanner survey, RepairPlan plan) =>
        plan.Report.SelectMany(topic => topic.Partitions).Any(partition => partition.Kept.To < partition.Before.To)
        || survey.HasUnknownLosses;

    /// <summary>Normalizes the path for comparison.</summary>
    private static StoreFolders FoldersAt(string directory) => new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)));

    private static void Copy(RepairPlan plan, PieceReader reader, StoreWriter writer)
    {
        foreach (CheckpointPartition partition in plan.Partitions)
        {
            writer.Begin(partition.Offsets.From);
            foreach (Take take in plan.Takes[partition.Id])
            {
                foreach (FoundBatch batch in reader.Read(take))
                {
                    writer.Add(partition.Id, batch.Bytes.Span, batch.Next);
                }
            }
        }
    }

    /// <summary>
    /// Returns the corrupt store's on-disk format version. The repaired store keeps that version, so that the same release can still read
    /// it.
    /// </summary>
    private static FormatLevel LevelOf(StoreScanner survey) =>
        survey.Journals.Where(file => file.Check == HeaderCheck.Good).Select(file => file.Header.Level)
            .DefaultIfEmpty(FormatLevel.Newest).Max();

    private static long FileBytes(StoreScanner survey) =>
        survey.Journals.Where(file => file.Check == HeaderCheck.Good)
            .Select(file => file.Header.FileBytes)
            .DefaultIfEmpty(LogOptions.JournalFileBytesDefault)
            .Max();

    private void CheckTarget()
    {
        string from = _from.Root + Path.DirectorySeparatorChar;
        if ((_to.Root + Path.DirectorySeparatorChar).StartsWith(from, StringComparison.Ordinal))
        {
            throw new ArgumentException($"'{_to.Root}' is inside the damaged store, which must stay unchanged.");
        }

        CheckEmpty();
    }

    /// <summary>The target may contain only the lock file and empty store directories.</summary>
    private void CheckEmpty()
    {
        if (!files.DirectoryExists(_to.Root))
        {
            return;
        }

        bool isEmpty = files.List(_to.Root).All(name => StoreFolders.IsKnown(name)
            && (!files.DirectoryExists(Path.Combine(_to.Root, name))
                || name == "lost+found"
                || files.List(Path.Combine(_to.Root, name)).Count == 0));
        if (!isEmpty)
        {
            throw new ArgumentException(
                $"The repair target '{_to.Root}' is not empty. Choose another directory, "
                    + $"or empty it if an earlier repair left it unfinished.");
        }
    }

    /// <summary>Verifies that the new store opens and matches the plan. Returns its entry count.</summary>
    private long ReadBack(RepairPlan plan, CancellationToken cancellation)
    {
        StoreInspection found = new StoreInspector(files, new InspectionOptions { Directory = _to.Root, Verify = true })
            .Run(isInUse: false, null, cancellation);
        if (!found.IsIntact || !found.Opening.Opens)
        {
            throw new RepairFailedException(
                $"The new store in '{_to.Root}' failed verification ({found.Opening.Refusal ?? found.Damages[0].ToString()}). "
                    + $"Check that disk.");
        }

        var partitions = found.Topics.SelectMany(topic => topic.Partitions).ToDictionary(partition => partition.Id);
        foreach (CheckpointPartition planned in plan.Partitions)
        {
            if (!partitions.TryGetValue(planned.Id.Value, out PartitionInspection? written)
                || new OffsetRange(written.Start, written.End) != planned.Offsets
                || written.Missing.Count > 0)
            {
                throw new RepairFailedException(
                    $"The new store in '{_to.Root}' does not hold offsets {planned.Offsets} of partition {planned.Id.Value}. "
                        + "This is a bug in the repair.");
            }
        }

        return partitions.Values.Sum(partition => partition.Entries);
    }
}
