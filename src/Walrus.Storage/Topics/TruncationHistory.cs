using System.Collections.Immutable;

namespace Walrus.Storage.Topics;

/// <summary>
/// An immutable history of a partition's truncations since open. Lets a reader detect that entries it has read were removed.
/// </summary>
internal sealed class TruncationHistory(ImmutableArray<(long Number, Offset End)> kept)
{
    private const int TruncationsMax = 16;

    public static TruncationHistory None { get; } = new([]);

    public long Count => kept.IsEmpty ? 0 : kept[^1].Number;

    public TruncationHistory With(Offset end)
    {
        long number = Count + 1;
        ImmutableArray<(long Number, Offset End)> cuts = kept.RemoveAll(cut => cut.End >= end).Add((number, end));
        if (cuts.Length > TruncationsMax)
        {
            // Limit the history by merging the two oldest truncations into one with the lower offset. This is safe: at worst, a tailing
            // reader fails unnecessarily.
            cuts = cuts.RemoveAt(0).SetItem(0, (cuts[1].Number, cuts[0].End));
        }

        return new TruncationHistory(cuts);
    }

    /// <summary>
    /// Returns the lowest offset to which the log was truncated since <see cref="Count"/> was <paramref name="count"/>, or null if it was
    /// not truncated since.
    /// </summary>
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
