using System.Collections.Immutable;

namespace Walrus.Storage.Topics;

/// <summary>
/// Truncations of a partition since the engine was opened, enough to tell an open reader the lowest one since it began: a later and lower cut replaces all
/// before it. Immutable.
/// </summary>
internal sealed class CutHistory(ImmutableArray<(long Number, Offset End)> kept)
{
    private const int CutsKept = 16;

    public static CutHistory None { get; } = new([]);

    /// <summary>How many there were: the number of the last.</summary>
    public long Count => kept.IsEmpty ? 0 : kept[^1].Number;

    /// <summary>The history with one more cut.</summary>
    public CutHistory With(Offset end)
    {
        long number = Count + 1;
        ImmutableArray<(long Number, Offset End)> cuts = kept.RemoveAll(cut => cut.End >= end).Add((number, end));
        if (cuts.Length > CutsKept)
        {
            // Merging the two oldest is safe: a reader from between them sees a lower cut than there was, so at worst a tail ends that could have continued.
            cuts = cuts.RemoveAt(0).SetItem(0, (cuts[1].Number, cuts[0].End));
        }

        return new CutHistory(cuts);
    }

    /// <summary>The lowest end that the partition was cut to since there were <paramref name="count"/> cuts; null when there were no more.</summary>
    public Offset? LowestSince(long count)
    {
        foreach ((long number, Offset end) in kept)
        {
            if (number > count)
            {
                return end;
            }
        }

        return null;
    }
}
