using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Replaces packs by one that holds what is alive in them. Every batch is checked on the way, so damage is reported where it is and never
/// copied. The old files go once the replacement is durable; a crash before leaves a pack that no record names, which the next open deletes.
/// </summary>
internal sealed class PackMerger(PackEncoding encoding, StoreCatalog catalog, PackSet shelf, Committer committer)
{
    /// <summary>Replaces <paramref name="old"/>: neighbours, older generations first. Blocks until it is done.</summary>
    /// <param name="old">What to replace.</param>
    /// <param name="breathe">Called for every piece with the bytes that were moved; may wait, and may throw to give up.</param>
    /// <exception cref="StorageException">Nothing was replaced, as far as is known.</exception>
    public MergedPacks Replace(IReadOnlyList<PackReader> old, Action<long> breathe)
    {
        PartitionLog[] alive = [.. PartitionsIn(old).Where(log => old.Any(pack => IsAliveIn(pack, log)))];
        PackPublishedBody? published = null;
        PackReader? merged = null;
        if (alive.Length > 0)
        {
            // No room is taken in the checkpoint: the new pack has that of one of those it replaces.
            PackId id = catalog.TakePack();
            (published, merged) = shelf.Write(id, old[^1].Source, target => WriteFile(target, id, old, alive, breathe));
        }

        var body = new PacksReplacedBody([.. old.Select(pack => pack.Id)], published);
        var work = new ReplacePacksCommand(body, catalog);
        committer.Submit(work, mayRunHere: false);
        try
        {
            _ = SyncWait.For(work.Done);
        }
        catch (StorageException fault) when (fault.IsTransient && merged is not null)
        {
            // Refused before it was written: the packs stay as they were. After any other fault the outcome is unknown, and the next open decides.
            shelf.Discard([merged]);
            throw;
        }

        MoveLayouts(old, merged);
        if (merged is not null)
        {
            shelf.Add(merged);
        }

        shelf.Discard(old);
        return new MergedPacks(old.Count, old.Sum(pack => pack.FileBytes), published?.FileBytes ?? 0);
    }

    private PackSummary WriteFile(IFile target, PackId id, IReadOnlyList<PackReader> old, PartitionLog[] alive, Action<long> breathe)
    {
        using PackWriter writer = new(target, shelf.Identity, id, old[^1].Source);
        using PackBatchWriter feed = new(writer, encoding);

        // One for all: there may be tens of thousands of partitions, with a few hundred bytes each.
        byte[] buffer = new byte[Limits.ReadBytesDefault];
        foreach (PartitionLog log in alive)
        {
            Copy(log, old, feed, breathe, ref buffer);
        }

        feed.Flush();
        return writer.Finish();
    }

    /// <summary>The partitions that have a run in these packs and still exist, in the order of packs.</summary>
    private IEnumerable<PartitionLog> PartitionsIn(IReadOnlyList<PackReader> old) => old
        .SelectMany(pack => pack.Runs)
        .Select(run => run.Partition)
        .Distinct()
        .OrderBy(partition => partition.Value)
        .Select(catalog.FindPartition)
        .OfType<PartitionLog>();

    private static bool IsAliveIn(PackReader pack, PartitionLog log) =>
        pack.FindRun(log.Id) is { } run && log.Index.Layout.AliveIn(pack, run, log.Start) is not null;

    private void Copy(PartitionLog log, IReadOnlyList<PackReader> old, PackBatchWriter feed, Action<long> breathe, ref byte[] buffer)
    {
        // One look for all packs: what is cut meanwhile lies at the end of what is copied, where the layout that replaces this one ends earlier.
        Offset start = log.Start;
        PartitionLayout layout = log.Index.Layout;
        bool isBegun = false;
        foreach (PackReader pack in old)
        {
            if (pack.FindRun(log.Id) is not { } run || layout.AliveIn(pack, run, start) is not { } alive)
            {
                continue;
            }

            if (!isBegun)
            {
                feed.Begin(log.Id, alive.From);
                isBegun = true;
            }

            long position = run.First < alive.From ? pack.Seek(run, alive.From) : run.Position;
            Offset copied = alive.From;
            while (position < run.End && copied < alive.To)
            {
                PackBatches read = pack.ReadBatches(run, position, buffer);
                if (read.BytesNeeded > 0)
                {
                    buffer = new byte[read.BytesNeeded];
                    continue;
                }

                copied = AddLive(alive, read, feed, new PackedPlace(pack.BatchesPath, position, log.Topic));
                breathe(2L * read.BytesUsed);
                position = read.Next;
            }
        }
    }

    private Offset AddLive(OffsetRange alive, in PackBatches read, PackBatchWriter feed, PackedPlace at)
    {
        Offset next = alive.From;
        foreach (ReadOnlySpan<byte> batch in read)
        {
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            next = header.NextOffset;
            if (header.BaseOffset < alive.To && next > alive.To)
            {
                // A cut went through it, and its other entries are of another history than what follows.
                feed.Add(encoding.Before(batch, header, alive.To, at));
            }
            else if (header.BaseOffset < alive.To && next > alive.From)
            {
                feed.Add(batch, isChecked: true);
            }

            at = at with { Position = at.Position + RecordFrame.PaddedBytes(RecordFrame.Bytes + batch.Length) };
        }

        return next;
    }

    private void MoveLayouts(IReadOnlyList<PackReader> old, PackReader? merged)
    {
        var replaced = old.ToHashSet();
        foreach (PartitionLog log in PartitionsIn(old))
        {
            log.Index.Repack(replaced, merged?.FindRow(log.Id) is { } row ? new PackedRun(merged, row) : null);
        }
    }
}

/// <summary>What a merge did.</summary>
/// <param name="Packs">How many packs were replaced.</param>
/// <param name="BytesBefore">Their files' bytes.</param>
/// <param name="BytesAfter">The bytes of the pack in their place; 0 when there is none.</param>
internal readonly record struct MergedPacks(int Packs, long BytesBefore, long BytesAfter);
