using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Inspection;

/// <summary>Streams a store's valid batches, file by file.</summary>
internal sealed class BatchListing(IFileSystem files, StoreFolders folders, TopicName? only)
{
    /// <summary>Lists the batches of all packs (immutable data files) in ID order, and then those of the journal.</summary>
    public IEnumerable<BatchInspection> Run(CancellationToken cancellation)
    {
        StoreScanner survey = StoreScanner.Run(files, folders, deep: false, keepsTorn: true, cancellation);
        if (survey.Identity is not { } identity)
        {
            yield break;
        }

        HashSet<string?> replayed = [.. survey.Journals.Where(file => file.Walk is not null).Select(file => file.Path)];
        IEnumerable<BatchInspection> packed = survey.Packs
            .Where(pack => !pack.IsForeign && !replayed.Contains(pack.RetainedPath))
            .OrderBy(pack => pack.Id.Value)
            .SelectMany(pack =>
                Walk(
                    survey,
                    pack.RetainedPath ?? pack.Path,
                    pack.Check == HeaderCheck.Good ? pack.Header.Source : null,
                    long.MaxValue,
                    new FileChecksumSeed(identity.Salt, IsByPlace: pack.RetainedPath is not null),
                    cancellation));
        IEnumerable<BatchInspection> journalled = survey.Journals
            .Where(file => file.Walk is not null)
            .OrderBy(file => file.Generation!.Value.Value)
            .SelectMany(file =>
                Walk(survey, file.Path, file.Generation, file.RecordsEnd, FileChecksumSeed.OfJournal(identity.Salt), cancellation));
        foreach (BatchInspection batch in packed.Concat(journalled).Where(batch => only is null || batch.Topic == only))
        {
            yield return batch;
        }
    }

    private static IEnumerable<BatchInspection> Walk(
        StoreScanner survey, string path, Generation? generation, long end, FileChecksumSeed salt, CancellationToken cancellation)
    {
        using IFile? file = survey.Files.TryOpen(path, damages: []);
        using TolerantWindow? window = file is null ? null : new TolerantWindow(file, end, cancellation);
        if (window is null || (generation ?? HeaderRecovery.FindGeneration(window, salt)) is not { } known)
        {
            yield break;
        }

        var scan = new RecordScan(window, HeaderBlock.Bytes, known, salt);
        foreach (BatchHeader header in scan.Batches())
        {
            yield return Describe(path, scan, header, survey.State.Store.Find(scan.Frame.Partition));
        }
    }

    private static BatchInspection Describe(string path, RecordScan scan, BatchHeader header, RecoveredPartition? owner) => new()
    {
        Topic = owner?.Topic,
        Partition = owner?.Number,
        PartitionId = scan.Frame.Partition.Value,
        Path = path,
        Position = scan.Position,
        Bytes = scan.Frame.BodyBytes,
        Base = header.BaseOffset,
        Count = header.Count,
        BaseTimestamp = header.BaseTimestamp,
        MaxTimestamp = header.MaxTimestamp,
        Compression = (int)header.Compression,
        Kind = header.Kind,
    };
}
