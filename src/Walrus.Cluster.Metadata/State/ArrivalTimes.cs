using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>The records from the previous mark up to <paramref name="End"/> (exclusive) had arrived by <paramref name="Time"/>.</summary>
internal readonly record struct ArrivalMark(Offset End, EntryTimestamp Time)
{
    public TimeSpan AgeAt(EntryTimestamp now) => TimeSpan.FromMilliseconds(Math.Max(now.UnixMilliseconds - Time.UnixMilliseconds, 0));
}

/// <summary>
/// When the records of a compacted segment arrived. Every pass merges old records with new ones, so the segment's last arrival time is
/// always recent. Replicas know the age of each record, but a segment in the object store has only these marks.
/// </summary>
internal sealed record ArrivalTimes(ImmutableArray<ArrivalMark> Marks)
{
    public const int MarksMax = 32;

    /// <summary>Keeps up to <see cref="MarksMax"/> marks, spread evenly over time. No record gets an earlier time than it had.</summary>
    public static ArrivalTimes Of(IEnumerable<ArrivalMark> marks)
    {
        List<ArrivalMark> kept = [];
        foreach (ArrivalMark mark in marks)
        {
            kept.Add(kept is [.., var previous] && previous.Time > mark.Time ? mark with { Time = previous.Time } : mark);
            if (kept.Count > MarksMax)
            {
                kept.RemoveAt(Enumerable.Range(1, kept.Count - 2).MinBy(GapWithout));
            }
        }

        return new ArrivalTimes([.. kept]);

        long GapWithout(int index) => kept[index + 1].Time.UnixMilliseconds - kept[index - 1].Time.UnixMilliseconds;
    }

    public bool Equals(ArrivalTimes? other) => other is not null && Marks.SequenceEqual(other.Marks);

    public override int GetHashCode() => Marks.LastOrDefault().GetHashCode();
}
