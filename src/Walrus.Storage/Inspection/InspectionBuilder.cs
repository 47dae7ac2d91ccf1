using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>Converts scan results to the public inspection types.</summary>
internal sealed class InspectionBuilder(StoreScanner survey, TopicName? only)
{
    public IReadOnlyList<JournalFileInspection> Journal() =>
        [
            .. survey.Journals.OrderBy(file => file.ChainPlace ?? int.MaxValue)
            .ThenBy(file => file.Path, StringComparer.Ordinal).Select(OfJournal),
        ];

    public IReadOnlyList<PackInspection> Packs() => [.. survey.Packs.OrderBy(pack => pack.Id.Value).Select(OfPack)];

    public IReadOnlyList<TopicInspection> Topics() =>
        [.. survey.State.Store.Topics
            .Where(created => only is null || created.Name == only)
            .OrderBy(created => created.Name.Value, StringComparer.Ordinal)
            .Select(OfTopic)];

    public IReadOnlyList<ValueInspection> Values() =>
        [.. survey.State.Store.Values
            .OrderBy(pair => pair.Key.Value, StringComparer.Ordinal)
            .Select(pair => new ValueInspection(pair.Key, pair.Value))];

    /// <summary>
    /// Reports missing offset ranges, and entries whose topic is unknown. Covers all topics, even if the caller selected one.
    /// </summary>
    public IEnumerable<StoreDamage> MissingEntries(string root)
    {
        IEnumerable<StoreDamage> missing =
            from partition in survey.State.Store.Partitions
            from range in survey.State.SequenceOf(partition).Missing
            select new StoreDamage(root, 0, $"entries from {range} are missing from all pack and journal files")
            {
                Topic = partition.Topic,
                Partition = partition.Number,
                Offset = range.From,
            };
        IEnumerable<StoreDamage> nameless =
            from pieces in survey.State.Orphans
            from stretch in PartitionSequence.Of(pieces, Offset.Zero, Offset.Zero).Stretches
            select new StoreDamage(root, 0, $"entries from {stretch.Offsets} belong to partition {pieces.Id.Value}, whose topic is unknown")
            {
                Offset = stretch.Offsets.From,
            };
        return missing.Concat(nameless);
    }

    private static JournalFileInspection OfJournal(InspectedJournalFile file)
    {
        bool isGood = file.Check == HeaderCheck.Good;
        JournalScanResult? walk = file.Walk;
        return new JournalFileInspection
        {
            Path = file.Path,
            Bytes = file.Length,
            State = file.State,
            ChainPlace = file.ChainPlace,
            Header = file.Check.ToString(),
            Generation = file.Generation?.Value,
            OldestLive = isGood ? file.Header.OldestLive.Value : null,
            Previous = isGood && file.Header.Previous != default ? file.Header.Previous.ToString() : null,
            Created = isGood ? file.Header.Created : null,
            Records = (walk?.Kinds ?? []).OrderBy(pair => pair.Key)
                .ToDictionary(pair => pair.Key.ToString(), pair => pair.Value, StringComparer.Ordinal),
            ValidBytes = walk?.ValidBytes ?? 0,
            Entries = walk?.Entries ?? 0,
            StopsAt = walk?.StopsAt,
            StopReason = walk?.StopReason,
            Verdict = walk?.Verdict,
            Evidence = walk?.Evidence,
            BytesBehind = walk is null ? 0 : Math.Max(0, walk.TraceEnd - walk.StopsAt),
        };
    }

    private PackInspection OfPack(InspectedPack pack)
    {
        bool isGood = pack.Check == HeaderCheck.Good;
        return new PackInspection
        {
            Path = pack.Path,
            Pack = pack.Id.Value,
            Bytes = pack.Length,
            PublishedBytes = pack.Published?.FileBytes,
            State = pack.Length is null ? PackState.Missing
                : pack.IsForeign ? PackState.Foreign
                : pack.Published is null ? PackState.Unpublished
                : PackState.Published,
            Header = pack.Length is null ? "Missing" : pack.Check.ToString(),
            Source = isGood ? pack.Header.Source.Value : pack.Published?.Generation.Value,
            IsFrameIntact = pack.Runs is not null,
            IsScanned = pack.IsScanned,
            ValidBatches = pack.ValidBatches,
            ValidEntries = pack.ValidEntries,
            Entries = pack.Runs?.Sum(run => run.Entries) ?? 0,
            Runs = [.. (pack.Runs ?? []).Select(OfRun).Where(run => only is null || run.Topic == only)],
        };
    }

    private PackRunInspection OfRun(PackRun run)
    {
        RecoveredPartition? owner = survey.State.Store.Find(run.Partition);
        return new PackRunInspection
        {
            Topic = owner?.Topic,
            Partition = owner?.Number,
            PartitionId = run.Partition.Value,
            Offsets = new OffsetRange(run.First, run.Next),
            Position = run.Position,
            Bytes = run.Bytes,
            PlainBytes = run.PlainBytes,
            Batches = run.Batches,
            Entries = run.Entries,
            MinTimestamp = run.MinTimestamp,
            MaxTimestamp = run.MaxTimestamp,
        };
    }

    private TopicInspection OfTopic(TopicCreatedBody created) =>
        new(created.Name, [.. survey.State.Store.PartitionsOf(created).Select(OfPartition)]);

    private PartitionInspection OfPartition(RecoveredPartition partition)
    {
        PartitionSequence sequence = survey.State.SequenceOf(partition);
        Take[] takes = [.. sequence.Stretches.SelectMany(stretch => stretch.Takes)];
        return new PartitionInspection
        {
            Number = partition.Number,
            Id = partition.Id.Value,
            Start = partition.Start,
            End = sequence.End,
            Entries = takes.Sum(take => take.Entries),
            EntriesInPacks = takes.Where(take => take.Piece.Rank != PieceRank.Journal).Sum(take => take.Entries),
            Bytes = takes.Select(take => take.Piece).Distinct(ReferenceEqualityComparer.Instance).Sum(piece => ((Piece)piece!).Bytes),
            Missing = sequence.Missing,
            Segments = [.. SegmentsOf(partition)],
            Cursors =
            [
                .. partition.Cursors.OrderBy(pair => pair.Key.Value, StringComparer.Ordinal)
                .Select(pair => new CursorInspection(pair.Key, pair.Value)),
            ],
        };
    }

    /// <summary>Builds the segment list from the sealed end offsets. The last segment is open.</summary>
    private static IEnumerable<SegmentSpan> SegmentsOf(RecoveredPartition partition) =>
        partition.SealedEnds.Prepend(partition.FirstBase).Select(
            (first, i) => new SegmentSpan(
                new SegmentNumber(partition.FirstSegment.Value + i),
                first,
                i < partition.SealedEnds.Count ? partition.SealedEnds[i] : null));
}
