using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Applies the commands of tiered storage (docs/internals/decisions/0036-tiered-storage.md).</summary>
internal static class TierTransitions
{
    private static readonly MetadataResult Done = new(MetadataOutcome.Done);
    private static readonly MetadataResult AlreadyApplied = new(MetadataOutcome.AlreadyApplied);

    public static MetadataTransition Bind(ClusterMetadata state, BindTier command) =>
        command.Tier == Guid.Empty ? MetadataTransition.Rejected(state, MetadataError.InvalidValue)
        : state.TierId == command.Tier ? MetadataTransition.Unchanged(state, AlreadyApplied)
        : state.TierId != Guid.Empty ? MetadataTransition.Rejected(state, MetadataError.OtherTier)
        : MetadataTransition.Done(state with { TierId = command.Tier }, Done);

    public static MetadataTransition Store(
        ClusterMetadata state, StoreSegment command, PartitionMetadata partition, SegmentMetadata segment)
    {
        MetadataResult? unchanged = segment.Object == command.Object ? AlreadyApplied
            : !segment.IsSealed ? MetadataResult.Reject(MetadataError.SegmentNotSealed)
            : segment.SealedLength == 0 || !IsValid(command.Object, command.Facts) ? MetadataResult.Reject(MetadataError.InvalidValue)
            : command.Object.Generation - 1 != (segment.Object?.Generation ?? 0) ? MetadataResult.Reject(MetadataError.ObjectChanged)
            : null;
        if (unchanged is not null)
        {
            return MetadataTransition.Unchanged(state, unchanged);
        }

        // From level 4, the upload can correct the times that a single replica recorded.
        bool replacesTimes = segment.Facts.Times is null || (state.Level >= FormatLevel.Four && segment.Replicas.Count == 1);
        SealedSegmentStats facts = new(segment.Facts.Bytes ?? command.Facts.Bytes, (replacesTimes ? command.Facts : segment.Facts).Times);
        return MetadataTransition.Done(
            state.With(command.Partition, partition.With(segment with { Object = command.Object, Facts = facts })), Done);
    }

    public static MetadataTransition Drop(ClusterMetadata state, DropReplicas command)
    {
        ClusterMetadata after = state;
        long dropped = 0;
        foreach ((PartitionId id, SegmentNumber number, int generation) in command.Segments)
        {
            if (after.FindPartition(id) is not { } partition || partition.Find(number) is not { IsRemote: false } segment
                || segment.Object?.Generation != generation || partition.HoldsProducerState(segment))
            {
                continue;
            }

            // A slot (an empty segment reserved for compaction output) always has the replicas of the segment before it, so drop its
            // replicas too.
            if (partition.Find(number.Next) is { IsSlot: true } slot)
            {
                partition = partition.With(slot with { Replicas = ReplicaSet.None });
            }

            after = after.With(id, partition.With(segment with { Replicas = ReplicaSet.None }));
            dropped++;
        }

        return dropped == 0
            ? MetadataTransition.Unchanged(state, AlreadyApplied)
            : MetadataTransition.Done(after, Done with { Count = dropped });
    }

    public static MetadataTransition Attach(
        ClusterMetadata state, AttachSegments command, PartitionMetadata partition, MetadataBounds bounds)
    {
        SegmentMetadata first = partition.First;
        if (command.Segments is not [var oldest, ..] || command.Segments[^1].End > partition.RebuiltAt)
        {
            return MetadataTransition.Rejected(state, MetadataError.InvalidValue);
        }

        // Attach nothing if the log start offset has advanced into the first segment, because all earlier segments are then obsolete.
        if (oldest.Number.Value >= first.Number.Value || partition.Trimmed > 0)
        {
            return MetadataTransition.Unchanged(state, AlreadyApplied);
        }

        MetadataError error = !IsChain(command.Segments, first) || command.Start >= oldest.End ? MetadataError.InvalidValue
            : state.SegmentCount + first.Number.Value - oldest.Number.Value > bounds.SegmentsForRollover ? MetadataError.TooManySegments
            : MetadataError.None;
        if (error != MetadataError.None)
        {
            return MetadataTransition.Rejected(state, error);
        }

        PartitionMetadata after = partition with
        {
            Segments = partition.Segments.InsertRange(0, SegmentsOf(command.Segments, first, state.Level)),
            Trimmed = Math.Max(0, command.Start - oldest.Base),
        };
        return MetadataTransition.Done(state.With(command.Partition, after) with { IsRebuilt = true }, Done);
    }

    private static bool IsValid(SegmentObject stored, SealedSegmentStats facts) =>
        stored.IsValid && facts is { IsValid: true, Bytes: not null, Times: not null };

    private static bool IsChain(ImmutableArray<AttachedSegment> segments, SegmentMetadata next)
    {
        (int number, Offset end) = (next.Number.Value, next.Base);
        foreach (AttachedSegment segment in segments.Reverse())
        {
            if (segment.Number.Value < 1 || segment.Number.Value >= number || segment.End != end
                || segment.Holes < 0 || segment.Holes >= segment.End - segment.Base || !IsValid(segment.Object, segment.Facts))
            {
                return false;
            }

            (number, end) = (segment.Number.Value, segment.Base);
        }

        return next.Serial.Value > next.Number.Value - number;
    }

    /// <summary>
    /// Builds the metadata of segments taken over from a lost cluster. Their epochs and serial numbers were reserved when the topic was
    /// created, one for each segment number below the partition's first segment. From format level 4, they share the first leader epoch.
    /// A consumer's epoch from the lost cluster then ends where the rebuilt records end, whichever segments it covered.
    /// </summary>
    private static IEnumerable<SegmentMetadata> SegmentsOf(
        ImmutableArray<AttachedSegment> attached, SegmentMetadata next, FormatLevel level)
    {
        (int index, Offset start) = (0, attached[0].Base);
        for (int number = attached[0].Number.Value; number < next.Number.Value; number++)
        {
            SegmentMetadata segment = new()
            {
                Number = new SegmentNumber(number),
                Serial = new SegmentSerial(next.Serial.Value - (next.Number.Value - number)),
                LeaderEpoch = level >= FormatLevel.Four ? LeaderEpoch.First : new LeaderEpoch(number),
                Epoch = new SegmentEpoch(number),
                Leader = next.Leader,
                Replicas = ReplicaSet.None,
                Status = SegmentStatus.Sealed,
                Base = start,
            };
            if (index < attached.Length && attached[index] is var one && one.Number == segment.Number)
            {
                segment = segment with { SealedLength = one.End - one.Base, Holes = one.Holes, Facts = one.Facts, Object = one.Object };
                (index, start) = (index + 1, one.End);
            }

            yield return segment;
        }
    }
}
