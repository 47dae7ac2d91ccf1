using Walrus.Storage.Format;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Determines which journal files recovery would replay, tolerating corrupt headers. The newest valid header names the oldest file that is
/// still needed, and each header stores where the preceding file ends.
/// </summary>
internal static class JournalFileClassifier
{
    /// <summary>Classifies the files and returns those to scan, oldest first.</summary>
    public static IReadOnlyList<InspectedJournalFile> Assign(IReadOnlyList<InspectedJournalFile> files, Guid? store)
    {
        InspectedJournalFile[] headed =
            [.. files.Where(file => file.Check == HeaderCheck.Good && (store is null || file.Header.Store.Id == store))];
        Generation oldest = headed.Length > 0 ? headed.MaxBy(file => file.Header.Generation.Value)!.Header.OldestLive : default;
        HashSet<Generation> taken = [];
        List<InspectedJournalFile> walked = [];

        // If two files have the same generation (sequence number), prefer the one with a valid header.
        foreach (InspectedJournalFile file in files.OrderBy(file => file.Check == HeaderCheck.Good ? 0 : 1))
        {
            file.State = StateOf(file, store, oldest, headed);
            if (file.State is not (JournalFileState.InUse or JournalFileState.HeaderLost or JournalFileState.Blank)
                || file.Generation is not { } generation)
            {
                continue;
            }

            if (!taken.Add(generation))
            {
                file.State = file.Check == HeaderCheck.Good ? JournalFileState.Duplicate : file.State;
                continue;
            }

            if (IsAlive(generation, oldest, headed))
            {
                SetEnd(file, generation, headed);
                walked.Add(file);
            }
        }

        walked.Sort((left, right) => left.Generation!.Value.CompareTo(right.Generation!.Value));
        int place = 0;
        foreach (InspectedJournalFile file in walked.Where(file => file.State != JournalFileState.Blank))
        {
            file.ChainPlace = place++;
        }

        return walked;
    }

    private static JournalFileState StateOf(InspectedJournalFile file, Guid? store, Generation oldest, InspectedJournalFile[] headed) =>
        file.Check switch
        {
            HeaderCheck.Blank => JournalFileState.Blank,
            not HeaderCheck.Good => file.Generation is { } told && IsAlive(told, oldest, headed)
                ? JournalFileState.HeaderLost
                : JournalFileState.Unreadable,
            _ when store is not null && file.Header.Store.Id != store => JournalFileState.Foreign,
            _ when file.Header.Generation < oldest => JournalFileState.Free,
            _ => IsAlive(file.Header.Generation, oldest, headed) ? JournalFileState.InUse : JournalFileState.CutOff,
        };

    private static bool IsAlive(Generation generation, Generation oldest, InspectedJournalFile[] headed) =>
        generation >= oldest
        && !headed.Any(later => later.Header.Previous != default
            && generation > later.Header.Previous.Generation
            && generation < later.Header.Generation);

    private static void SetEnd(InspectedJournalFile file, Generation generation, InspectedJournalFile[] headed)
    {
        foreach (InspectedJournalFile later in headed.Where(later =>
            later.Header.Previous != default && later.Header.Previous.Generation == generation))
        {
            file.RecordsEnd = Math.Min(file.RecordsEnd, later.Header.Previous.Offset);
            file.IsEndKnown = true;
        }
    }
}
