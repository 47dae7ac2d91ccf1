namespace Walrus.Cluster.Metadata;

/// <summary>
/// Sealing and rollover (docs/cluster.md, "Rollover" and "Failover"):
/// <code>
/// Open (epoch e) ── CompleteSeal by the leader in e ────────────────────► Sealed (e), next Open (e+1)
///      └─ BeginSeal ─► Sealing (e+1) ── CompleteSeal by its coordinator ─► Sealed (e+1), next Open (e+2)
///                        ├─ ContinueSegment by its coordinator, when it never held anything ─► Open (e+2)
///                        └─ BeginSeal of another coordinator ─► Sealing (e+2) …
/// </code>
/// </summary>
internal static class SealTransitions
{
    public static MetadataTransition Begin(ClusterMetadata state, BeginSeal command, PartitionMetadata partition, SegmentMetadata segment)
    {
        if (segment.IsSealed)
        {
            return Reject(state, MetadataError.SegmentSealed, partition, segment);
        }

        if (AssignmentRules.CheckIncarnation(state, command.Coordinator) is { } rejection)
        {
            return MetadataTransition.Unchanged(state, rejection);
        }

        if (segment.Status == SegmentStatus.Sealing && segment.Coordinator == command.Coordinator && segment.Epoch == command.Expected.Next)
        {
            return MetadataTransition.Unchanged(state, Answer(MetadataOutcome.AlreadyApplied, segment, segment));
        }

        if (segment.Epoch != command.Expected)
        {
            return Reject(state, MetadataError.WrongEpoch, partition, segment);
        }

        if (segment.Epoch.Value >= Offset.NumberMax)
        {
            return Reject(state, MetadataError.InvalidValue, partition, segment);
        }

        SegmentMetadata sealing =
            segment with { Status = SegmentStatus.Sealing, Epoch = segment.Epoch.Next, Coordinator = command.Coordinator };
        ClusterMetadata after = state.With(command.Partition, partition.With(sealing));
        return MetadataTransition.Done(
            after,
            Answer(MetadataOutcome.Done, sealing, sealing),
            new SealBegan(command.Partition, sealing.Number, sealing.Epoch, sealing.Coordinator));
    }

    public static MetadataTransition Complete(
        ClusterMetadata state, CompleteSeal command, PartitionMetadata partition, SegmentMetadata segment, MetadataBounds bounds)
    {
        if (segment.IsSealed)
        {
            // Each epoch has only one proposer, so a command with the same epoch and end offset is a retry of the one that sealed the
            // segment.
            return segment.Epoch == command.Epoch && segment.SealedEnd == command.End
                ? MetadataTransition.Unchanged(state, Answer(MetadataOutcome.AlreadyApplied, segment, partition.Last))
                : Reject(state, MetadataError.SegmentSealed, partition, segment);
        }

        MetadataError rejection = Check(state, segment, command, bounds);
        if (rejection != MetadataError.None)
        {
            return Reject(state, rejection, partition, segment);
        }

        MetadataResult? misfit =
            AssignmentRules.Check(state, command.Next) ?? (command.Spare is { } spare ? AssignmentRules.CheckNode(state, spare) : null);
        return misfit is null
            ? Seal(state, command, partition, segment)
            : MetadataTransition.Unchanged(state, misfit with { Segment = segment, Open = partition.Last });
    }

    /// <summary>
    /// Reopens an empty single-replica segment. This is safe because its only replica confirmed that it never had a record, and the old
    /// leader incarnation has ended.
    /// </summary>
    public static MetadataTransition Continue(
        ClusterMetadata state, ContinueSegment command, PartitionMetadata partition, SegmentMetadata segment)
    {
        if (segment.Status == SegmentStatus.Open && segment.Leader == command.Leader && segment.Epoch == command.Epoch.Next)
        {
            return MetadataTransition.Unchanged(state, Answer(MetadataOutcome.AlreadyApplied, segment, segment));
        }

        MetadataError rejection = segment.IsSealed ? MetadataError.SegmentSealed
            : segment.Epoch != command.Epoch ? MetadataError.WrongEpoch
            : segment.Status != SegmentStatus.Sealing || segment.Coordinator != command.Coordinator ? MetadataError.NotTheCoordinator
            : !MayContinue(segment, command.Leader) || partition.Start > segment.Base ? MetadataError.InvalidValue
            : MetadataError.None;
        if (rejection != MetadataError.None)
        {
            return Reject(state, rejection, partition, segment);
        }

        if (AssignmentRules.Check(state, new SegmentAssignment(command.Leader, segment.Replicas)) is { } misfit)
        {
            return MetadataTransition.Unchanged(state, misfit with { Segment = segment, Open = segment });
        }

        SegmentMetadata opened = segment with
        {
            Status = SegmentStatus.Open,
            Epoch = segment.Epoch.Next,
            LeaderEpoch = segment.LeaderEpoch.Next,
            Leader = command.Leader,
            Coordinator = NodeIncarnation.None,
        };
        return MetadataTransition.Done(
            state.With(command.Partition, partition.With(opened)),
            Answer(MetadataOutcome.Done, opened, opened),
            new SegmentOpened(command.Partition, opened));
    }

    /// <summary>
    /// True if an empty segment may be reopened: it has one replica and no idempotent writes, and <paramref name="leader"/> is a newer
    /// incarnation of its leader.
    /// </summary>
    public static bool MayContinue(SegmentMetadata segment, NodeIncarnation leader) =>
        segment.Replicas.Count == 1 && leader.Node == segment.Leader.Node && leader.Incarnation > segment.Leader.Incarnation
        && !segment.IsSequenced
        && segment.Epoch.Value < Offset.NumberMax && segment.LeaderEpoch.Value < SegmentNumber.ValueMax;

    private static MetadataError Check(ClusterMetadata state, SegmentMetadata segment, CompleteSeal command, MetadataBounds bounds)
    {
        bool isClean = segment.Status == SegmentStatus.Open;
        bool isContent = command.Facts.IsValid && (command.Holes == 0 || (command.Holes > 0 && command.Holes < command.End - segment.Base));
        bool hasRoom =
            state.SegmentCount < (isClean ? bounds.SegmentsForRollover : bounds.Segments) && segment.Number.Value < SegmentNumber.ValueMax;
        return segment.Epoch != command.Epoch ? MetadataError.WrongEpoch
            : isClean && command.Proposer != segment.Leader ? MetadataError.NotTheLeader
            : !isClean && command.Proposer != segment.Coordinator ? MetadataError.NotTheCoordinator
            : command.End < segment.Base ? MetadataError.EndBeforeBase
            : (isClean && command.Spare is not null) || Holders(segment, command) is null ? MetadataError.InvalidValue
            : !isContent || command.End.Value > Offset.NumberMax || segment.Epoch.Value >= Offset.NumberMax
                ? MetadataError.InvalidValue
            : !hasRoom ? MetadataError.TooManySegments
            : MetadataError.None;
    }

    /// <summary>
    /// Returns the segment's replicas plus the node, if any, that received an additional replica during the failover. Returns null if that
    /// set is invalid.
    /// </summary>
    private static ReplicaSet? Holders(SegmentMetadata segment, CompleteSeal command) =>
        command.Spare is { } spare ? ReplicaSet.TryCreate([.. segment.Replicas.Nodes, spare]) : segment.Replicas;

    private static MetadataTransition Seal(
        ClusterMetadata state, CompleteSeal command, PartitionMetadata partition, SegmentMetadata segment)
    {
        SegmentMetadata done = segment with
        {
            Status = SegmentStatus.Sealed,
            SealedLength = command.End - segment.Base,
            Replicas = Holders(segment, command)!,
            Holes = command.Holes,
            Facts = command.Facts,
            Coordinator = NodeIncarnation.None,
        };
        // A failover can seal a segment below the log start offset. The next segment then starts at the log start offset, so that trimmed
        // offsets are not reused.
        Offset next = Offset.Max(command.End, partition.Start);
        SegmentMetadata[] slots = state.Compacts(command.Partition.Topic) && HasNumbersForSlot(done)
            ? [SlotAfter(done, next, state.NextSerial)]
            : [];
        SegmentMetadata previous = slots.LastOrDefault(done);

        // As in Kafka, the leader epoch stays while the leader stays. A failover always raises it, because it can truncate the log.
        bool keepsEpoch = state.Level >= FormatLevel.Four && segment.Status == SegmentStatus.Open && command.Next.Leader == segment.Leader;
        SegmentMetadata opened = new()
        {
            Number = previous.Number.Next,
            Serial = state.NextSerial.After(slots.Length),
            LeaderEpoch = keepsEpoch ? segment.LeaderEpoch : segment.LeaderEpoch.Next,
            Epoch = previous.Epoch.Next,
            Leader = command.Next.Leader,

            // Share the instance if the set is unchanged, to save memory.
            Replicas = command.Next.Replicas.Equals(segment.Replicas) ? segment.Replicas : command.Next.Replicas,
            Base = next,
            Origin = OriginAfter(state, segment, command),
        };
        PartitionMetadata rolled = partition with
        {
            Segments = partition.With(done).Segments.AddRange(slots).Add(opened),
            Loss = command.Loss ?? partition.Loss,
        };
        PartitionMetadata left = rolled.Tidied(); // The sealed segment may lie entirely below the log start offset.
        ClusterMetadata after = ReassignmentTransitions.Complete(state, command.Partition, opened).With(command.Partition, left);
        return new MetadataTransition(
            ReassignmentTransitions.Finish(after, command.Partition) with { NextSerial = opened.Serial.After(1) },
            Answer(MetadataOutcome.Done, done, opened),
            [
                new SegmentSealed(command.Partition, done, segment.Status == SegmentStatus.Open),
                .. StartTransition.Gone(command.Partition, partition, left),
                new SegmentOpened(command.Partition, opened),
            ]);
    }

    private static SegmentOrigin OriginAfter(ClusterMetadata state, SegmentMetadata segment, CompleteSeal command) =>
        segment.Status == SegmentStatus.Sealing && state.Level >= FormatLevel.Five
            ? segment.Origin with { Change = LeaderChange.Failover }
            : command.Origin;

    private static bool HasNumbersForSlot(SegmentMetadata segment) =>
        segment.Number.Value < SegmentNumber.ValueMax - 1 && segment.Epoch.Value < Offset.NumberMax - 1;

    private static SegmentMetadata SlotAfter(SegmentMetadata segment, Offset offset, SegmentSerial serial) => new()
    {
        Number = segment.Number.Next,
        Serial = serial,
        LeaderEpoch = segment.LeaderEpoch,
        Epoch = segment.Epoch.Next,
        Leader = segment.Leader,
        Replicas = segment.Replicas,
        Status = SegmentStatus.Sealed,
        Base = offset,
        IsSlot = true,
    };

    private static MetadataResult Answer(MetadataOutcome outcome, SegmentMetadata segment, SegmentMetadata open) =>
        new(outcome) { Segment = segment, Open = open };

    private static MetadataTransition Reject(
        ClusterMetadata state, MetadataError rejection, PartitionMetadata partition, SegmentMetadata segment) =>
        MetadataTransition.Unchanged(state, MetadataResult.Reject(rejection) with { Segment = segment, Open = partition.Last });
}
