using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Merges the live data of packs into a new pack, verifying every batch. Deletes the inputs once the replacement is durable. Recovery
/// deletes the output of an interrupted merge.
/// </summary>
internal sealed class PackMerger(PackEncoding encoding, StoreCatalog catalog, PackSet packSet, Committer committer)
{
    /// <summary>
    /// Merges adjacent packs, given oldest first. <paramref name="throttle"/> receives each chunk's I/O size and may block to throttle or
    /// throw to abort.
    /// </summary>
    public MergedPacks Replace(IReadOnlyList<PackReader> old, Action<long> throttle, SpaceReclaimer reclaimer)
    {
        PartitionLog[] alive = [.. PartitionsIn(old).Where(log => old.Any(pack => IsAliveIn(pack, log)))];
        PackPublishedBody? published = null;
        PackReader? merged = null;
        if (alive.Length > 0)
        {
            // The merged file needs no space reserved in the metadata checkpoint, because it replaces at least one file that is listed
            // there.
            PackId id = catalog.TakePack();
            (published, merged) = packSet.Write(id, old[^1].Source, target => WriteFile(target, id, old, alive, throttle));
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
            // The merge was not recorded in the journal, so delete the merged file. After any other error the record may have been written,
            // so the file stays and recovery keeps or deletes it.
            packSet.Discard([merged], reclaimer);
            throw;
        }

        MoveLayouts(old, merged);
        if (merged is not null)
        {
            packSet.Add(merged);
        }

        packSet.Discard(old, reclaimer);
        return new MergedPacks(old.Count, old.Sum(pack => pack.FileBytes), published?.FileBytes ?? 0);
    }

    private PackSummary WriteFile(IFile target, PackId id, IReadOnlyList<PackReader> old, PartitionLog[] alive, Action<long> throttle)
    {
        using PackWriter writer = new(target, packSet.Identity, id, old[^1].Source);
        using PackBatchWriter feed = new(writer, encoding);

        // Share one buffer, because there may be tens of thousands of tiny partitions.
        byte[] buffer = new byte[PartitionLog.ReadBytesDefault];
        foreach (PartitionLog log in alive)
        {
            Copy(log, old, feed, throttle, ref buffer);
        }

        feed.Flush();
        return writer.Finish();
    }

    /// <summary>Returns the existing partitions with data in these packs, ordered by id.</summary>
    private IEnumerable<PartitionLog> PartitionsIn(IReadOnlyList<PackReader> old) => old
        .SelectMany(pack => pack.Runs)
        .Select(run => run.Partition)
        .Distinct()
        .OrderBy(partition => partition.Value)
        .Select(catalog.FindPartition)
        .OfType<PartitionLog>();

    private static bool IsAliveIn(PackReader pack, PartitionLog log) =>
        pack.FindRun(log.Id) is { } run && log.Index.Layout.AliveIn(pack, run, log.Start) is not null;

    private void Copy(PartitionLog log, IReadOnlyList<PackReader> old, PackBatchWriter feed, Action<long> throttle, ref byte[] buffer)
    {
        // Read the partition's file layout once and use it for all input files. A truncation during the merge is applied later, when the
        // merged file replaces the input files in the layout.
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

                copied = AddLive(alive, read, feed, new BatchLocation(pack.BatchesPath, position, log.Topic));
                throttle(2L * read.BytesUsed);
                position = read.Next;
            }
        }
    }

    private Offset AddLive(OffsetRange alive, in PackBatches read, PackBatchWriter feed, BatchLocation at)
    {
        Offset next = alive.From;
        foreach (ReadOnlySpan<byte> batch in read)
        {
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            next = header.NextOffset;
            if (header.BaseOffset < alive.To && next > alive.To)
            {
                // The batch was partly truncated. Copy only its valid prefix.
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

/// <summary>The result of a merge: the input count, input size and output size.</summary>
internal readonly record struct MergedPacks(int Packs, long BytesBefore, long BytesAfter);
