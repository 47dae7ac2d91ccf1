using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Recovery;

/// <summary>A partition as the journal tells of it.</summary>
internal sealed class RecoveredPartition(PartitionId id, TopicName topic, int number)
{
    public PartitionId Id { get; } = id;

    public TopicName Topic { get; } = topic;

    /// <summary>Its place in the topic, from 0.</summary>
    public int Number { get; } = number;

    public Offset Start { get; set; }

    public Offset End { get; set; }

    /// <summary>The number of the oldest segment that is left.</summary>
    public SegmentNumber FirstSegment { get; set; } = SegmentNumber.First;

    /// <summary>That segment's base.</summary>
    public Offset FirstBase { get; set; }

    /// <summary>Ends of the sealed segments that are left, the oldest first.</summary>
    public List<Offset> SealedEnds { get; } = [];

    public Dictionary<CursorName, Offset> Cursors { get; } = [];

    /// <summary>Its runs in journal files that no published pack stands for.</summary>
    public List<JournalRun> Runs { get; } = [];

    /// <summary>When its entries were stored.</summary>
    public StoredTimes Times { get; set; } = StoredTimes.None;

    /// <summary>The use of a journal file that last said something of that.</summary>
    public Generation TimedIn { get; set; }

    /// <summary>Takes over a batch, of whose offsets <paramref name="holes"/> have no entry.</summary>
    public void AddBatch(JournalFile file, in BatchSlot slot, int holes = 0)
    {
        if (Runs.Count == 0 || !ReferenceEquals(Runs[^1].File, file))
        {
            Runs.Add(new JournalRun(file, End));
        }

        Runs[^1].Add(slot, holes);
        End = slot.Next;
    }

    /// <summary>Takes back what lies at or beyond <paramref name="end"/>: entries, and the places of cursors.</summary>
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

    /// <summary>Gives up what lies below <paramref name="start"/>: entries, and segments that have none left.</summary>
    public void TrimTo(Offset start)
    {
        Start = start;
        Times = Times.From(start);
        while (SealedEnds.Count > 0 && SealedEnds[0] <= start)
        {
            FirstBase = SealedEnds[0];
            FirstSegment = FirstSegment.Next;
            SealedEnds.RemoveAt(0);
        }
    }
}
