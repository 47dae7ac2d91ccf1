using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Recovery;

/// <summary>A partition's state during journal replay.</summary>
internal sealed class RecoveredPartition(PartitionId id, TopicName topic, int number)
{
    public PartitionId Id { get; } = id;

    public TopicName Topic { get; } = topic;

    public int Number { get; } = number;

    public Offset Start { get; set; }

    public Offset End { get; set; }

    /// <summary>The number of the oldest segment that has not been deleted.</summary>
    public SegmentNumber FirstSegment { get; set; } = SegmentNumber.First;

    /// <summary>The base offset of the oldest segment.</summary>
    public Offset FirstBase { get; set; }

    /// <summary>The end offsets of the sealed segments that have not been deleted, oldest first.</summary>
    public List<Offset> SealedEnds { get; } = [];

    public Dictionary<CursorName, Offset> Cursors { get; } = [];

    /// <summary>The partition's batches in unarchived journal files.</summary>
    public List<JournalRun> Runs { get; } = [];

    /// <summary>The times at which the partition's offset ranges were appended, used for time-based retention.</summary>
    public AppendTimeIndex Times { get; set; } = AppendTimeIndex.None;

    /// <summary>The sequence number of the journal file whose records last updated the append times in <see cref="Times"/>.</summary>
    public Generation TimedIn { get; set; }

    /// <summary>Adds a batch. <paramref name="holes"/> is the number of its offsets without an entry.</summary>
    public void AddBatch(JournalFile file, in BatchSlot slot, int holes = 0)
    {
        if (Runs.Count == 0 || !ReferenceEquals(Runs[^1].File, file))
        {
            Runs.Add(new JournalRun(file, End));
        }

        Runs[^1].Add(slot, holes);
        End = slot.Next;
    }

    /// <summary>Truncates to <paramref name="end"/> and rewinds cursors beyond it.</summary>
    public void CutTo(Offset end)
    {
        End = end;
        Times = Times.CutTo(end);
        for (int i = Runs.Count - 1; i >= 0 && Runs[i].Next > end; i--)
        {
            if (Runs[i].CutTo(end) is { } kept)
            {
                Runs[i] = kept;
            }
            else
            {
                Runs.RemoveAt(i);
            }
        }

        foreach ((CursorName name, Offset position) in Cursors.ToArray())
        {
            Cursors[name] = Offset.Min(position, end);
        }
    }

    /// <summary>
    /// Advances the log start offset and drops the sealed segments below it. Returns an error description, or null on success, as do all
    /// overloads.
    /// </summary>
    public string? Apply(in TrimmedBody trimmed)
    {
        if (trimmed.Start < Start || trimmed.Start > End)
        {
            return $"the journal is corrupt: a record sets the log start of partition {Id.Value} to offset {trimmed.Start}, "
                + $"outside its range of {Start} to {End}";
        }

        Start = trimmed.Start;
        Times = Times.From(Start);
        while (SealedEnds.Count > 0 && SealedEnds[0] <= Start)
        {
            FirstBase = SealedEnds[0];
            FirstSegment = FirstSegment.Next;
            SealedEnds.RemoveAt(0);
        }

        return null;
    }

    public string? Apply(in TruncatedBody cut)
    {
        Offset lowest = Offset.Max(Start, SealedEnds.Count > 0 ? SealedEnds[^1] : FirstBase);
        if (cut.End < lowest || cut.End > End)
        {
            return $"a journal record truncates partition {Id.Value} to offset {cut.End}, outside the allowed range of {lowest} to {End}";
        }

        CutTo(cut.End);
        return null;
    }

    public string? Apply(in SegmentSealedBody seal)
    {
        if (seal.Number.Value != FirstSegment.Value + SealedEnds.Count || seal.End > End)
        {
            return $"segment {seal.Number} of partition {Id.Value} is sealed out of order";
        }

        SealedEnds.Add(seal.End);
        return null;
    }

    public string? Apply(in CursorMovedBody moved)
    {
        if (moved.Position > End)
        {
            return $"a journal record moves cursor {moved.Name} to offset {moved.Position}, beyond the end {End}";
        }

        Cursors[moved.Name] = moved.Position;
        return null;
    }

    public string? Apply(in CursorDeletedBody deleted)
    {
        _ = Cursors.Remove(deleted.Name);
        return null;
    }

    public string? Apply(in AppendTimeBody stored, Generation generation)
    {
        Times = Times.With(stored.From, stored.Time);
        TimedIn = generation;
        return null;
    }

    public string? Apply(in AppendTimeRange span)
    {
        if (Times.Spans is [.., var before] && before.From >= span.From)
        {
            return $"the metadata checkpoint is corrupt: the append timestamps of partition {Id.Value} are out of order";
        }

        Times = AppendTimeIndex.Of([.. Times.Spans, span]);
        return null;
    }

    public string? Apply(CheckpointItem.Partition bounds)
    {
        (_, Start, End, FirstSegment, FirstBase) = bounds;
        return null;
    }
}
