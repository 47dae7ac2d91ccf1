using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Builds topics from the recovered state. Detects missing files by checking that each partition's offsets are fully covered.
/// </summary>
internal sealed class StoreRestore(RecoveryOutcome outcome, StoreFolders folders, EngineContext context)
{
    private readonly RecoveredStore _store = outcome.Store;

    /// <summary>
    /// Loads the recovered topics, consumer positions, key-value pairs and data files into the engine's in-memory metadata.
    /// </summary>
    /// <exception cref="StoreCorruptException">A pack is corrupt, or data is missing.</exception>
    /// <exception cref="CheckpointTooLargeException">The journal files are configured too small for this store.</exception>
    public void Run()
    {
        context.Catalog.RestoreCounters(_store.NextPartition, _store.NextPack);
        foreach ((ValueName name, ReadOnlyMemory<byte> value) in _store.Values)
        {
            context.Catalog.ReserveCheckpointSpace(CheckpointSize.OfValue(name, value.Length));
            context.Catalog.Values.Set(name, value);
        }

        PackOpener opener = new(outcome.Identity, partition => _store.Find(partition)?.Start, context.Packs.Cache);
        PackReader[] packs = [.. _store.Packs.OrderBy(pack => pack.Generation.Value).Select(pack => OpenPack(opener, pack))];
        ILookup<PartitionId, PackedRun> packed = packs
            .SelectMany(pack => Enumerable.Range(0, pack.Runs.Count).Select(row => new PackedRun(pack, row)))
            .ToLookup(run => run.Run.Partition);
        foreach (TopicCreatedBody created in _store.Topics)
        {
            context.Catalog.Add(Restore(created, packed));
        }

        context.Catalog.CheckCheckpointSize();
    }

    private PackReader OpenPack(PackOpener opener, PackPublishedBody pack)
    {
        int? retained = outcome.Retained.TryGetValue(pack.Pack, out int number) ? number : null;
        PackReader reader = context.Packs.Open(opener, pack, exists: outcome.Scan.PackFiles.Contains(pack.Pack), retained);
        context.Packs.Add(reader);
        context.Catalog.Add(pack);
        context.Catalog.ReserveCheckpointSpace(CheckpointSize.OfPack);
        return reader;
    }

    private Topic Restore(in TopicCreatedBody created, ILookup<PartitionId, PackedRun> packed)
    {
        context.Catalog.ReserveCheckpointSpace(CheckpointSize.OfTopic(created.Name, created.Partitions));
        var partitions = new PartitionLog[created.Partitions];
        for (int number = 0; number < partitions.Length; number++)
        {
            PartitionId id = created.IdOf(number);
            RecoveredPartition recovered = _store[id];
            var index = new PartitionIndex(id, recovered.Start, recovered.End, Layout(recovered, [.. packed[id]]))
            {
                Times = recovered.Start == recovered.End
                    ? context.Times.Began
                    : recovered.Times.With(recovered.End, context.Times.Clock.Now),
                TimedAt = context.Times.BeganAt,
            };
            var segments = new SegmentList(recovered.FirstSegment, recovered.FirstBase);
            foreach (Offset end in recovered.SealedEnds)
            {
                context.Catalog.ReserveCheckpointSpace(CheckpointSize.OfSegment);
                segments.Seal(end);
            }

            partitions[number] = new PartitionLog(created.Name, number, index, segments, context);
            foreach ((CursorName name, Offset position) in recovered.Cursors)
            {
                context.Catalog.ReserveCheckpointSpace(CheckpointSize.OfCursor(name));
                partitions[number].RestoreCursor(name, position);
            }
        }

        return new Topic(created.Name, partitions) { IsDurable = true, Retention = _store.RetentionOf(created) };
    }

    /// <summary>
    /// Assembles a partition from its offset ranges in pack and journal files, from newest to oldest. Older ranges are valid only below the
    /// first offset of a newer range, because any overlap means that the log was truncated.
    /// <code>
    ///   oldest   [0 ......... 30)                 valid up to 20
    ///            [30 .. 40)                       fully truncated
    ///   newest              [20 .......... 55)    valid up to the log end
    /// </code>
    /// </summary>
    private PartitionLayout Layout(RecoveredPartition partition, PackedRun[] runs)
    {
        if (runs is [] && partition.Runs is [{ } only] && only.First == partition.Start && only.Next == partition.End)
        {
            return new PartitionLayout([], [only]); // Fast path for stores with many small partitions.
        }

        if (runs is [{ } whole] && partition.Runs.Count == 0 && whole.First == partition.Start && whole.Next == partition.End)
        {
            return new PartitionLayout([whole], []);
        }

        IEnumerable<(Generation Generation, Offset First, Offset Next, object Run)> all =
        [
            .. runs.Select(run => (run.Pack.Source, run.First, run.Next, (object)run)),
            .. partition.Runs.Select(run => (run.File.Generation, run.First, run.Next, (object)run)),
        ];
        Offset limit = partition.End;
        List<PackedRun> packed = [];
        List<JournalRun> journaled = [];

        // Ignore offset ranges below the log start offset. Keep a partly trimmed range whole.
        foreach ((_, Offset first, Offset next, object run) in all.Where(run => run.Next > partition.Start)
            .OrderByDescending(run => run.Generation.Value))
        {
            if (limit <= partition.Start)
            {
                break;
            }

            if (first >= limit)
            {
                continue; // A log truncation removed all of the partition's entries in this file.
            }

            if (Offset.Min(next, limit) is var end && end != limit)
            {
                throw Missing(partition, end, limit);
            }

            limit = first;
            if (run is PackedRun inPack)
            {
                packed.Add(inPack.CutTo(end));
            }
            else
            {
                journaled.Add((JournalRun)run);
            }
        }

        if (limit > partition.Start)
        {
            throw Missing(partition, partition.Start, limit);
        }

        packed.Reverse();
        journaled.Reverse();
        return new PartitionLayout([.. packed], [.. journaled]);
    }

    /// <summary>A pack whose footer had to be rebuilt is the likely cause, so the error names it.</summary>
    private StoreCorruptException Missing(RecoveredPartition partition, Offset from, Offset to) => new(
        context.Packs.Packs.FirstOrDefault(static pack => pack.HasRebuiltFooter)?.Path ?? folders.Root,
        0,
        $"entries from {from} to {to} (exclusive) are missing from all pack and journal files",
        partition.Topic,
        from);
}
