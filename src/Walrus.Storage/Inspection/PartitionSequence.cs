namespace Walrus.Storage.Inspection;

/// <summary>A reconstructed partition: its contiguous recovered ranges, its missing ranges and its highest known end offset.</summary>
internal sealed record PartitionSequence(IReadOnlyList<Stretch> Stretches, IReadOnlyList<OffsetRange> Missing, Offset End)
{
    /// <summary>
    /// Determines which offsets from <paramref name="start"/> to <paramref name="end"/> are recoverable and which are missing.
    /// <paramref name="tighten"/>, if set, shrinks each recoverable range to batch boundaries.
    /// </summary>
    public static PartitionSequence Of(PartitionPieces? pieces, Offset start, Offset end, Func<Take, Offset, Take>? tighten = null)
    {
        List<Stretch> stretches = [];
        List<OffsetRange> missing = [];
        Offset at = start;
        foreach (Take chosen in pieces?.Choose(start) ?? [])
        {
            Take take = tighten?.Invoke(chosen, start) ?? chosen;
            if (take.From >= take.To)
            {
                continue;
            }

            if (take.From > at)
            {
                missing.Add(new OffsetRange(at, take.From));
            }

            if (stretches.Count == 0 || take.From > at)
            {
                stretches.Add(new Stretch([]));
            }

            stretches[^1].Takes.Add(take);
            at = take.To;
        }

        if (at < end)
        {
            missing.Add(new OffsetRange(at, end));
        }

        return new PartitionSequence(stretches, missing, Offset.Max(at, end));
    }
}

/// <summary>
/// A contiguous range of a partition's offsets that could be recovered, as a non-empty list of the parts to read from each file.
/// </summary>
internal sealed record Stretch(List<Take> Takes)
{
    public OffsetRange Offsets => new(Takes[0].From, Takes[^1].To);
}
