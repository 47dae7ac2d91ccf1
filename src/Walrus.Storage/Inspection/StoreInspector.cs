using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>Combines a recovery dry run with a corruption-tolerant scan. Writes nothing.</summary>
internal sealed class StoreInspector(IFileSystem files, InspectionOptions options)
{
    /// <summary>An open store is scanned up to this many times, because concurrent writes can look like corruption.</summary>
    private const int LiveStoreScansMax = 3;

    private readonly StoreFolders _folders = new(Path.GetFullPath(options.Directory));

    /// <summary>Inspects the store. If it is in use, reports only corruption that every scan found.</summary>
    public StoreInspection Run(bool isInUse, int? holder, CancellationToken cancellation)
    {
        StoreInspection found = Look(cancellation);
        for (int look = 1; isInUse && !found.IsIntact && look < LiveStoreScansMax; look++)
        {
            StoreInspection again = Look(cancellation);
            found = again with { Damages = [.. again.Damages.Intersect(found.Damages)] };
        }

        return (isInUse && found.IsIntact ? WithoutTransientErrors(found) : found) with { IsInUse = isInUse, HolderProcessId = holder };
    }

    /// <summary>Removes the findings that were caused by reading the store while an engine was writing to it.</summary>
    private static StoreInspection WithoutTransientErrors(StoreInspection found) => found with
    {
        Opening = found.Opening.Opens ? found.Opening : new OpeningInspection(Opens: true, null, null),
        Journal =
        [
            .. found.Journal.Select(file => file.Verdict == JournalVerdict.Corrupt ? file with { Verdict = null, Evidence = null } : file),
        ],
    };

    private StoreInspection Look(CancellationToken cancellation)
    {
        StoreScanner survey = StoreScanner.Run(files, _folders, options.Verify, keepsTorn: false, cancellation);
        OpeningInspection opening = TryOpen(survey, out StoreDamage? rejection);
        var view = new InspectionBuilder(survey, options.Topic);
        List<StoreDamage> damages = [.. survey.Damages, .. view.MissingEntries(_folders.Root)];
        if (rejection is not null
            && !damages.Exists(damage => damage.Path == rejection.Path && (damage.Position == rejection.Position || damage.Topic is null)))
        {
            damages.Insert(0, rejection);
        }

        return new StoreInspection
        {
            Directory = _folders.Root,
            StoreId = survey.Identity is { } identity && identity.Id != Guid.Empty ? identity.Id : null,
            IsVerified = options.Verify,
            Opening = opening,
            Journal = view.Journal(),
            Packs = view.Packs(),
            Topics = view.Topics(),
            Values = view.Values(),
            Damages = [.. damages.Distinct()],
            ForeignFiles = survey.Foreign,
        };
    }

    /// <summary>Runs the engine's recovery as a dry run.</summary>
    private OpeningInspection TryOpen(StoreScanner survey, out StoreDamage? rejection)
    {
        rejection = null;
        var open = new LogOptions { Directory = _folders.Root, JournalFileBytes = FileBytes(survey) };
        try
        {
            return new OpeningInspection(
                Opens: true, null, new EngineOpener(open, new ReadOnlyFiles(files), EngineOpener.CreateStoreIdentity).Examine());
        }
        catch (StoreCorruptException corrupt)
        {
            rejection = new StoreDamage(corrupt.Path, corrupt.Position, corrupt.Reason) { Topic = corrupt.Topic, Offset = corrupt.Offset };
            return new OpeningInspection(Opens: false, corrupt.Message, null);
        }
        catch (StorageException other)
        {
            rejection = new StoreDamage(_folders.Root, 0, other.Message);
            return new OpeningInspection(Opens: false, other.Message, null);
        }
    }

    /// <summary>
    /// Returns the journal file size for the recovery dry run: that of the store's largest journal file, but at least the default. This
    /// size determines the limit for the metadata checkpoint.
    /// </summary>
    private static long FileBytes(StoreScanner survey)
    {
        long largest =
            survey.Journals.Where(file => file.Check == HeaderCheck.Good).Select(file => file.Header.FileBytes).DefaultIfEmpty(0).Max();
        return Math.Clamp(largest, LogOptions.JournalFileBytesDefault, LogOptions.JournalFileBytesMax);
    }
}
