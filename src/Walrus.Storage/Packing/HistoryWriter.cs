using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing;

/// <summary>
/// Makes history of full journal files: keeps a file as it is where that is good history already (<see cref="HistoryPolicy"/>), else writes its entries into a
/// pack.
/// </summary>
internal sealed class HistoryWriter(EngineContext context, Packer packer, FileKeeper keeper, HistoryBounds bounds, bool compresses)
{
    /// <summary>
    /// Where each append is flushed, recycled files take three times as many, and nothing is kept. Nor is it while the disk is nearly full: packing frees a
    /// file, keeping takes a new one.
    /// </summary>
    private bool MayKeep => !context.FlushesEach && context.Writer.Level >= StoreLevels.KeptFiles && context.Reserve.Refusal is null;

    /// <summary>
    /// Writes what stands for <paramref name="file"/> from its publication on, durable but not yet published. Null when no entry lies there.
    /// Only a file that <paramref name="isFull"/> may be kept as it is.
    /// </summary>
    /// <inheritdoc cref="Packer.Write"/>
    /// <exception cref="CheckpointTooLargeException">There are as many packs as the checkpoint can name.</exception>
    public WrittenPack? Write(JournalFile file, Action rest, bool isFull = true)
    {
        (PartitionLog Log, JournalRun Run)[] runs = [.. Packer.RunsIn(file, context.Catalog)];
        if (runs.Length == 0)
        {
            return null;
        }

        context.Catalog.TakePackRoom();
        try
        {
            return isFull && MayKeep && HistoryPolicy.Keeps(FactsOf(file, runs), bounds) ? keeper.Write(file, runs) : packer.Write(file, runs, rest);
        }
        catch (StorageException)
        {
            context.Catalog.ReturnCheckpointRoom(CheckpointSize.OfPack);
            throw;
        }
    }

    /// <summary>The same for the newest file, which is not full: never kept, as the room behind its last record would be lost.</summary>
    /// <inheritdoc cref="Packer.Write"/>
    public WrittenPack? WriteLast(JournalFile file) => Write(file, static () => { }, isFull: false);

    /// <summary>The publication of <paramref name="pack"/> is durable: readers find its entries there from now on.</summary>
    public void Adopt(WrittenPack pack)
    {
        foreach ((PartitionLog log, _) in pack.Runs)
        {
            int row = pack.Reader.FindRow(log.Id) ?? throw new InvalidOperationException("A pack lacks a run that was just written.");
            log.Index.Repack(pack.Body.Generation, new PackedRun(pack.Reader, row));
        }

        context.Packs.Add(pack.Reader);
        context.Events.Watched?.Raise(new EngineEvent.PackPublished((long)pack.Body.Pack.Value, (long)pack.Body.Generation.Value, pack.Body.FileBytes));
    }

    /// <summary>
    /// Takes <paramref name="full"/> out of the journal, once <paramref name="pack"/> is published, or null because nothing in the file is needed.
    /// </summary>
    public void Retire(JournalFile full, WrittenPack? pack)
    {
        if (pack is not null)
        {
            Adopt(pack);
        }

        if (pack is { IsKept: true })
        {
            context.Ring.Keep(full);
            return;
        }

        context.Ring.Release(full);
        context.Events.Watched?.Raise(new EngineEvent.JournalFileReclaimed((long)full.Generation.Value, full.File.Path));
    }

    private HistoryFacts FactsOf(JournalFile file, (PartitionLog Log, JournalRun Run)[] runs)
    {
        long bytes = 0;
        int batches = 0;
        int stretches = 0;
        foreach ((_, JournalRun run) in runs)
        {
            int end = 0;
            foreach (ref readonly BatchSlot slot in run.Slots)
            {
                stretches += slot.Position == end ? 0 : 1;
                end = slot.Position + RecordFrame.PaddedBytes(slot.RecordBytes);
            }

            bytes += run.Bytes;
            batches += run.Slots.Length;
        }

        return new HistoryFacts(file.File.Length, bytes, batches, stretches, runs.Length) { WasCut = file.WasCut, IsLate = context.Ring.IsLate, Compresses = compresses };
    }
}
