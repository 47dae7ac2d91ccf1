using System.Collections.Concurrent;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Packs;

/// <summary>
/// Serves the sparse indexes of one pack. An index is derived data, so a corrupt one is rebuilt from the batches and kept in memory.
/// Thread-safe. Does not own the files.
/// </summary>
internal sealed class PackIndexes(IReadOnlyFile pack, IReadOnlyFile batches, PackHeader header)
{
    private readonly Lock _rebuilding = new();
    private volatile ConcurrentDictionary<PartitionId, PackIndexItem[]>? _rebuilt;
    private volatile StoreCorruptException? _corruption;

    /// <summary>Called once, when the first corrupt index has been rebuilt. Must not block.</summary>
    public Action<StoreCorruptException>? OnRebuilt { get; set; }

    /// <summary>The first corruption that was overcome, or null. The file itself stays corrupt until it is rewritten.</summary>
    public StoreCorruptException? Corruption => _corruption;

    /// <summary>Replaces all indexes of a pack whose header or footer is corrupt.</summary>
    public void Replace(IEnumerable<RunBuilder> runs, StoreCorruptException corruption)
    {
        _rebuilt = new(runs.Select(static run => KeyValuePair.Create(run.Run.Partition, run.Index.ToArray())));
        _corruption = corruption;
    }

    /// <summary>Returns the stored index, or a rebuilt one if that is corrupt.</summary>
    /// <exception cref="StoreCorruptException">Both the index and a batch are corrupt.</exception>
    public PackRunIndex Read(in PackRun run)
    {
        if (_rebuilt?.GetValueOrDefault(run.Partition) is { } known)
        {
            return new PackRunIndex(known);
        }

        try
        {
            return PackRunIndex.Read(pack, run, isRetained: header.RetainedFile is not null);
        }
        catch (StoreCorruptException corruption)
        {
            if (Rebuild(run, corruption) is not { } rebuilt)
            {
                throw;
            }

            return new PackRunIndex(rebuilt);
        }
    }

    private PackIndexItem[]? Rebuild(in PackRun run, StoreCorruptException corruption)
    {
        lock (_rebuilding)
        {
            if ((_rebuilt?.GetValueOrDefault(run.Partition) ?? Scan(run)) is not { } index)
            {
                return null;
            }

            _rebuilt ??= new();
            _rebuilt[run.Partition] = index;
            if (_corruption is null)
            {
                _corruption = corruption;
                OnRebuilt?.Invoke(corruption);
            }

            return index;
        }
    }

    /// <summary>Returns null if a batch may be corrupt, because readers would take its offsets for a gap.</summary>
    private PackIndexItem[]? Scan(in PackRun run)
    {
        using TolerantWindow window = new(batches, run.End, CancellationToken.None);
        RecordScan scan = new(window, run.Position, header.Source, header.Salts);
        RunBuilder found = new(run.Partition, run.First);
        bool isIntact = true;
        for (ScanStep step = ScanStep.Record; step != ScanStep.End;)
        {
            step = scan.Step();
            if (step != ScanStep.Record)
            {
                isIntact &= scan.Position == run.End || scan.IsHole;
            }
            else if (scan.Frame.Partition == run.Partition && scan.TryReadBatch(out BatchHeader batch))
            {
                found.Add(batch, scan.Position, scan.Frame.PaddedBytes);
            }
        }

        bool isComplete = found.Batches == run.Batches || (isIntact && window.UnreadableBytes == 0);
        return isComplete ? [.. found.Index] : null;
    }
}
