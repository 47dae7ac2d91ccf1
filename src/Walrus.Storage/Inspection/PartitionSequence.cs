namespace Walrus.Storage.Inspection;

/// <summary>
/// One partition put together from all its pieces: takes in order of offset, gathered into stretches without a hole, and what is missing between
/// start and end. Pure.
/// </summary>
/// <param name="Stretches">What is there, in order; between two of them entries are missing.</param>
/// <param name="Missing">What is not there, in order.</param>
/// <param name="End">Where the partition ended, as far as anything tells.</param>
internal sealed record PartitionSequence(IReadOnlyList<Stretch> Stretches, IReadOnlyList<OffsetRange> Missing, Offset End)
{
    /// <summary>
    /// Puts together what lies from <paramref name="start"/> on; it should go to <paramref name="end"/>. Where a take begins or ends inside of its
    /// piece, <paramref name="tighten"/> may shorten it to whole batches, given the partition's start.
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

/// <summary>Takes that follow one another without a hole; never empty once built.</summary>
internal sealed record Stretch(List<Take> Takes)
{
    public OffsetRange Offsets => new(Takes[0].From, Takes[^1].To);
}
