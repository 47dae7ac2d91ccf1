using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>Lists the whole batches of a store, file by file, in the memory of one batch.</summary>
internal sealed class BatchListing(IFileSystem files, StoreFolders folders, TopicName? only)
{
    /// <summary>Walks packs by number and then the journal.</summary>
    public IEnumerable<BatchInspection> Run(CancellationToken cancellation)
    {
        StoreSurvey survey = StoreSurvey.Run(files, folders, deep: false, keepsTorn: true, cancellation);
        if (survey.Identity is not { } identity)
        {
            yield break;
        }

        RecoveredStore store = survey.State.Store;
        ReadOnlyFiles readOnly = survey.Files;
        foreach (SurveyedPack pack in survey.Packs.Where(pack => pack.Length is not null && !pack.IsForeign).OrderBy(pack => pack.Id.Value))
        {
            foreach (BatchInspection batch in Walk(readOnly, pack.Path, pack.Check == HeaderCheck.Good ? pack.Header.Source : null, long.MaxValue, RecordSalt.OfPack(identity.Salt), store, cancellation))
            {
                yield return batch;
            }
        }

        foreach (SurveyedJournal file in survey.Journals.Where(file => file.Walk is not null).OrderBy(file => file.Generation!.Value.Value))
        {
            foreach (BatchInspection batch in Walk(readOnly, file.Path, file.Generation, file.RecordsEnd, RecordSalt.OfJournal(identity.Salt), store, cancellation))
            {
                yield return batch;
            }
        }
    }

    private IEnumerable<BatchInspection> Walk(
        ReadOnlyFiles from, string path, Generation? generation, long end, RecordSalt salt, RecoveredStore store, CancellationToken cancellation)
    {
        using IFile? file = TryOpen(from, path);
        if (file is null)
        {
            yield break;
        }

        using var window = new TolerantWindow(file, end, cancellation);
        if ((generation ?? LostHeader.FindGeneration(window, salt)) is not { } known)
        {
            yield break;
        }

        var scan = new RecordScan(window, HeaderBlock.Bytes, known, salt);
        for (ScanStep step = scan.Step(); step != ScanStep.End; step = scan.Step())
        {
            if (step == ScanStep.Record && scan.Frame.Kind == RecordKind.Batch && Describe(path, scan, store) is { } batch && (only is null || batch.Topic == only))
            {
                yield return batch;
            }
        }
    }

    /// <summary>Null for a file that is gone: an engine that has the store open merges packs while they are listed.</summary>
    private static IFile? TryOpen(ReadOnlyFiles from, string path)
    {
        try
        {
            return from.Open(path, FileOpening.ExistingReadOnly);
        }
        catch (FileAccessException)
        {
            return null;
        }
    }

    private static BatchInspection Describe(string path, RecordScan scan, RecoveredStore store)
    {
        _ = BatchHeader.TryRead(scan.Body, out BatchHeader header);
        RecoveredPartition? owner = store.Find(scan.Frame.Partition);
        return new BatchInspection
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
        };
    }
}
