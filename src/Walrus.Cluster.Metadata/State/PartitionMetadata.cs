using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>A partition: zero or more sealed segments followed by exactly one unsealed segment.</summary>
public sealed record PartitionMetadata(ImmutableList<SegmentMetadata> Segments)
{
    /// <summary>The oldest segment that has not been trimmed.</summary>
    public SegmentMetadata First => Segments[0];

    /// <summary>The one segment that is open or sealing.</summary>
    public SegmentMetadata Last => Segments[^1];

    /// <summary>The distance from the first segment's base offset to the log start offset.</summary>
    public long Trimmed { get; init; }

    /// <summary>The log start offset. Never decreases.</summary>
    public Offset Start => First.Base + Trimmed;

    /// <summary>The progress of log compaction.</summary>
    public CompactionState Compaction { get; init; } = CompactionState.None;

    /// <summary>
    /// For a partition rebuilt from tiered storage: the end offset of the records taken over from the lost cluster; otherwise 0. A
    /// transaction that is still open at this offset counts as aborted.
    /// </summary>
    public Offset RebuiltAt { get; init; }

    /// <summary>The latest possible loss of an open segment's records, or null.</summary>
    internal PartitionLoss? Loss { get; init; }

    /// <summary>The end offset of the first segment if compaction wrote it, and otherwise null.</summary>
    public Offset? CompactedEnd => Compaction.Last?.Segment == First.Number ? First.SealedEnd : null;

    /// <summary>
    /// The segment that a running compaction pass is writing, as it will be once complete, or null. Until then, <see cref="Segments"/> has
    /// an empty segment under that number.
    /// </summary>
    internal SegmentMetadata? PendingOutput => Compaction.Pending is { } pass && Find(Compaction.LastSlot) is { } slot
        ? slot with { IsSlot = false, Base = pass.Base, SealedLength = slot.Base - pass.Base, Replicas = pass.Replicas }
        : null;

    /// <summary>
    /// Like <see cref="Find"/>, but returns <see cref="PendingOutput"/> instead of the empty segment that is reserved for it.
    /// </summary>
    internal SegmentMetadata? FindStored(SegmentNumber number) => (number == Compaction.LastSlot ? PendingOutput : null) ?? Find(number);

    /// <summary>True if the segment is a slot (an empty segment reserved for compaction output) that a later pass may still use.</summary>
    internal bool IsUnused(SegmentMetadata segment) => segment.IsSlot && segment.Number.Value > Compaction.LastSlot.Value;

    /// <summary>
    /// True if a compaction pass may write its output to <paramref name="slot"/>. The slot must be unused and lie above the log start
    /// offset. No segment before the slot may be needed to recover producer state.
    /// </summary>
    internal bool CanCompactInto(SegmentMetadata slot) =>
        IsUnused(slot) && slot.Base > Start && (Last.IsSequenced || Witness is not { } needed || needed.Number.Value > slot.Number.Value);

    /// <summary>Returns when a sealed segment's records from the log start offset on arrived. Empty if that is unknown.</summary>
    internal IEnumerable<ArrivalMark> ArrivalsOf(SegmentMetadata segment)
    {
        if (segment is not { SealedLength: > 0, SealedEnd: { } end, Facts.Times.Last: var last })
        {
            return [];
        }

        ArrivalTimes? merged = Compaction.Last?.Segment == segment.Number ? Compaction.Arrivals : null;
        return (merged?.Marks ?? [new ArrivalMark(end, last)]).Where(mark => mark.End > Start);
    }

    /// <summary>Returns the segment with that number, or null if it has been trimmed or does not exist yet.</summary>
    public SegmentMetadata? Find(SegmentNumber number)
    {
        int index = number.Value - First.Number.Value;
        return index >= 0 && index < Segments.Count ? Segments[index] : null;
    }

    /// <summary>
    /// The last sealed segment with idempotent writes, from which a new leader recovers producer state. Null if there is none.
    /// </summary>
    internal SegmentMetadata? Witness => Segments.FindLast(static segment => segment is { IsSealed: true, IsSequenced: true });

    /// <summary>True if a new leader would recover the producer state from this segment's replicas.</summary>
    internal bool HoldsProducerState(SegmentMetadata segment) =>
        segment.IsSequenced && !Last.IsSequenced && Witness?.Number == segment.Number;

    /// <summary>
    /// Advances the log start offset and drops the sealed segments below it. Keeps the segment from which producer state is recovered
    /// (<see cref="Witness"/>) until the last segment has its own producer snapshot.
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

    /// <summary>Drops segments below the log start offset that are no longer needed.</summary>
    internal PartitionMetadata Tidied() => Trimmed > 0 ? From(Start) : this;

    internal PartitionMetadata With(SegmentMetadata segment) =>
        this with { Segments = Segments.SetItem(segment.Number.Value - First.Number.Value, segment) };

    /// <summary>
    /// Detects log truncation (as in KIP-320) for a consumer that reached offset <paramref name="place"/> while <paramref name="newest"/>
    /// was the last segment. Returns the offset to rewind to, or null if the consumer is unaffected. Truncation occurs when a segment's
    /// only replica loses records.
    /// </summary>
    public Offset? FindTruncation(Offset place, SegmentNumber newest)
    {
        // If compaction has merged the consumer's segment into the first segment, its end is unknown. Use the end of the compacted segment
        // as an upper bound.
        Offset? end = newest.Value < First.Number.Value ? CompactedEnd ?? First.Base : Find(newest.Next)?.Base;
        return newest.Value > 0 && end < place ? end : null;
    }

    /// <summary>
    /// Returns the segment that contains <paramref name="offset"/>. Returns the last segment for an offset beyond the log end, and null for
    /// an offset below <see cref="Start"/>.
    /// </summary>
    public SegmentMetadata? At(Offset offset)
    {
        if (offset < Start)
        {
            return null;
        }

        // Find the last segment whose base is at most the offset, which skips empty segments.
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
