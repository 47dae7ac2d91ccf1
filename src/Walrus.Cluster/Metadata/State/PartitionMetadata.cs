using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>A partition: a chain of sealed segments and, last, the one that is not sealed. Never empty.</summary>
public sealed record PartitionMetadata(ImmutableList<SegmentMetadata> Segments)
{
    /// <summary>The oldest segment that has not been trimmed.</summary>
    public SegmentMetadata First => Segments[0];

    /// <summary>The one segment that is open or sealing.</summary>
    public SegmentMetadata Last => Segments[^1];

    /// <summary>
    /// How far behind the base of <see cref="First"/> the partition begins: 0 unless a segment is given up in part, or is still there for
    /// <see cref="Witness"/>'s sake.
    /// </summary>
    public long Trimmed { get; init; }

    /// <summary>The first offset that the cluster still has. Never goes back.</summary>
    public Offset Start => First.Base + Trimmed;

    /// <summary>The segment of that number; null when it is trimmed or not there yet.</summary>
    public SegmentMetadata? Find(SegmentNumber number)
    {
        int index = number.Value - First.Number.Value;
        return index >= 0 && index < Segments.Count ? Segments[index] : null;
    }

    /// <summary>
    /// The last sealed segment with idempotent writes: the leader of the next one asks its replicas for the producer state. Null when there is none.
    /// </summary>
    internal SegmentMetadata? Witness => Segments.FindLast(static segment => segment is { IsSealed: true, IsSequenced: true });

    /// <summary>
    /// This partition when everything below <paramref name="start"/> is given up, which must not lie below <see cref="Start"/>. Sealed segments that end there
    /// or before go as a whole; but the <see cref="Witness"/> stays until the last segment is marked, and so has kept what it knew.
    /// </summary>
    internal PartitionMetadata From(Offset start)
    {
        SegmentMetadata? kept = Last.IsSequenced ? null : Witness;
        int going = 0;
        while (Segments[going] is { SealedEnd: { } end } segment && end <= start && segment != kept)
        {
            going++;
        }

        return this with { Segments = Segments.RemoveRange(0, going), Trimmed = start - Segments[going].Base };
    }

    /// <summary>This partition without segments that are given up and were kept for something that is over.</summary>
    internal PartitionMetadata Tidied() => Trimmed > 0 ? From(Start) : this;

    /// <summary>This partition with <paramref name="segment"/> in place of what had its number.</summary>
    internal PartitionMetadata With(SegmentMetadata segment) => this with { Segments = Segments.SetItem(segment.Number.Value - First.Number.Value, segment) };

    /// <summary>
    /// Detects truncation (as in KIP-320) for a consumer that reached <paramref name="place"/> while <paramref name="newest"/> was the last segment: the end of
    /// the entries below it that still exist; null when all do, and when that segment is not known. A segment ends before entries that were already read when
    /// its only copy was lost; new entries then reuse their offsets.
    /// </summary>
    public Offset? CutBelow(Offset place, SegmentNumber newest)
    {
        SegmentMetadata? behind = newest.Value < First.Number.Value ? First : Find(newest.Next);
        return newest.Value > 0 && behind is { } next && next.Base < place ? next.Base : null;
    }

    /// <summary>
    /// The segment that holds <paramref name="offset"/>, or will: everything from the last segment's base on is the last one's. Null below
    /// <see cref="Start"/>. Empty segments hold nothing.
    /// </summary>
    public SegmentMetadata? At(Offset offset)
    {
        if (offset < Start)
        {
            return null;
        }

        // The last segment whose base is not beyond the offset: of several with one base all but the last are empty.
        int low = 0;
        int high = Segments.Count - 1;
        while (low < high)
        {
            int middle = low + ((high - low + 1) / 2);
            (low, high) = Segments[middle].Base <= offset ? (middle, high) : (low, middle - 1);
        }

        return Segments[low];
    }
}
