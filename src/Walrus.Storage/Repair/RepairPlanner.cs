using Walrus.Storage.Format;
using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Repair;

/// <summary>
/// Plans a repair. All valid entries keep their offsets. If entries are lost in the middle of a partition, they become an offset gap, or
/// one range keeps the topic name and the others become new topics:
/// <code>
///   before   logs     [0 ...... 80) gap [83 ...... 200)
///   all      logs     [0 ...... 80)     [83 ...... 200)
///   oldest   logs     [0 ...... 80)        logs.salvaged-83 [83 ...... 200)
///   newest   logs     [83 ..... 200)       logs.salvaged-0  [0 ...... 80)
/// </code>
/// </summary>
internal sealed class RepairPlanner(TolerantReplay state, Func<TopicName, RepairKeep> keepOf, Func<Take, Offset, Take> tighten)
{
    private readonly SalvageNames _names = new(state.Store.Topics.Select(topic => topic.Name));
    private readonly List<CheckpointTopic> _salvaged = [];
    private readonly Dictionary<PartitionId, IReadOnlyList<Take>> _takes = [];
    private PartitionId _next = state.Store.NextPartition;

    public RepairPlan Plan()
    {
        List<CheckpointTopic> topics = [];
        List<RepairedTopic> report = [];
        foreach (TopicCreatedBody created in state.Store.Topics.OrderBy(topic => topic.FirstPartition.Value))
        {
            (CheckpointPartition New, RepairedPartition Report)[] planned =
                [.. state.Store.PartitionsOf(created).Select(old => PlanPartition(old, created))];
            topics.Add(
                new CheckpointTopic(created.Name, state.Store.RetentionOf(created), [.. planned.Select(partition => partition.New)]));
            report.Add(new RepairedTopic(created.Name, IsNameLost: false, [.. planned.Select(partition => partition.Report)]));
        }

        report.AddRange(state.Orphans.Select(PlanOrphan));
        return new RepairPlan([.. topics, .. _salvaged], _takes, state.Store.Values, report, _next);
    }

    private (CheckpointPartition New, RepairedPartition Report) PlanPartition(RecoveredPartition old, TopicCreatedBody topic)
    {
        PartitionSequence sequence = state.SequenceOf(old, tighten);
        RepairKeep keep = keepOf(topic.Name);
        IReadOnlyList<Stretch> stretches = sequence.Stretches;
        if (keep == RepairKeep.All && stretches.Count > 0)
        {
            stretches = [new Stretch([.. stretches.SelectMany(static stretch => stretch.Takes)])];
        }

        Stretch? kept = stretches.ElementAtOrDefault(keep == RepairKeep.Newest ? ^1 : 0);

        // An emptied partition resumes at its old end, so offsets are not reused.
        OffsetRange offsets = kept?.Offsets ?? new OffsetRange(sequence.End, sequence.End);
        if (keep == RepairKeep.All && kept is not null)
        {
            offsets = offsets with { From = old.Start };
        }

        SavedRange[] saved = [.. stretches
            .Where(stretch => stretch != kept)
            .Select(stretch => Salvage(_names.For(topic.Name, topic.Partitions > 1 ? old.Number : null, stretch.Offsets.From), stretch))];
        List<CursorMovedBody> cursors = [];
        List<MovedCursor> moved = [];
        foreach ((CursorName name, Offset position) in old.Cursors.OrderBy(pair => pair.Key.Value, StringComparer.Ordinal))
        {
            Offset to = Offset.Min(Offset.Max(position, offsets.From), offsets.To);
            cursors.Add(new CursorMovedBody(name, to));

            // Do not report a cursor as moved just because it was below the old log start offset: it would have read from that offset
            // anyway.
            if (to != Offset.Max(position, old.Start))
            {
                moved.Add(new MovedCursor(name, position, to));
            }
        }

        _takes[old.Id] = kept?.Takes ?? [];
        CheckpointPartition planned = Segmented(new CheckpointPartition(old.Id, offsets) { Cursors = cursors }, old);
        return (planned, new RepairedPartition
        {
            Number = old.Number,
            Before = new OffsetRange(old.Start, sequence.End),
            Kept = offsets,
            Saved = saved,
            Lost = sequence.Missing,
            CursorsMoved = moved,
        });
    }

    private RepairedTopic PlanOrphan(PartitionPieces pieces)
    {
        PartitionSequence sequence = PartitionSequence.Of(pieces, Offset.Zero, Offset.Zero, tighten);
        TopicName name = _names.ForOrphan(pieces.Id.Value);
        Offset first = sequence.Stretches.Count > 0 ? sequence.Stretches[0].Offsets.From : Offset.Zero;
        List<SavedRange> saved =
            [.. sequence.Stretches.Select((stretch, i) => Salvage(i == 0 ? name : _names.For(name, null, stretch.Offsets.From), stretch))];
        return new RepairedTopic(name, IsNameLost: true, [new RepairedPartition
        {
            Number = 0,
            Before = new OffsetRange(first, sequence.End),
            Kept = saved.Count > 0 ? saved[0].Offsets : new OffsetRange(first, first),
            Saved = [.. saved.Skip(1)],

            // Offsets before the first entry may have been trimmed, so do not report them as lost.
            Lost = [.. sequence.Missing.Where(range => range.From >= first)],
            CursorsMoved = [],
        }]);
    }

    private SavedRange Salvage(TopicName name, Stretch stretch)
    {
        _salvaged.Add(new CheckpointTopic(name, RetentionPolicy.Keep, [new CheckpointPartition(_next, stretch.Offsets)]));
        _takes[_next] = stretch.Takes;
        _next = new PartitionId(_next.Value + 1);
        return new SavedRange(name, stretch.Offsets);
    }

    /// <summary>Preserves the segment boundaries within the salvaged range.</summary>
    private static CheckpointPartition Segmented(CheckpointPartition planned, RecoveredPartition old)
    {
        Offset[] ends = [.. old.SealedEnds.Where(end => end <= planned.Offsets.To)];
        int gone = ends.TakeWhile(end => end <= planned.Offsets.From).Count();
        Offset firstBase = gone > 0 ? ends[gone - 1] : Offset.Min(old.FirstBase, planned.Offsets.From);
        return planned with
        {
            FirstSegment = new SegmentNumber(old.FirstSegment.Value + gone),
            FirstBase = firstBase,
            SealedEnds = ends[gone..],
        };
    }
}
