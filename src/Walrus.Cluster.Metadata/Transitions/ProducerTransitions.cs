namespace Walrus.Cluster.Metadata;

/// <summary>Applies the commands for idempotent producers.</summary>
internal static class ProducerTransitions
{
    /// <summary>Number of producer IDs that a node reserves with one cluster metadata change.</summary>
    public const int IdBlock = 1_000;

    public static MetadataTransition Reserve(ClusterMetadata state, ReserveProducers command)
    {
        ProducerId first = state.NextProducer;
        if (command.Count is < 1 or > IdBlock || first.Value > Offset.NumberMax - command.Count)
        {
            return MetadataTransition.Rejected(state, MetadataError.InvalidValue);
        }

        return MetadataTransition.Done(
            state with { NextProducer = new ProducerId(first.Value + command.Count) },
            new MetadataResult(MetadataOutcome.Done) { Count = first.Value },
            new ProducersReserved(first, command.Count));
    }

    public static MetadataTransition Mark(
        ClusterMetadata state, MarkSequenced command, PartitionMetadata partition, SegmentMetadata segment)
    {
        MetadataError rejection = segment.IsSealed ? MetadataError.SegmentSealed
            : segment.Status != SegmentStatus.Open || segment.Epoch != command.Epoch ? MetadataError.WrongEpoch
            : segment.Leader != command.Leader ? MetadataError.NotTheLeader
            : MetadataError.None;
        if (rejection != MetadataError.None)
        {
            return MetadataTransition.Unchanged(state, MetadataResult.Reject(rejection) with { Segment = segment, Open = partition.Last });
        }

        if (segment.IsSequenced)
        {
            return MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied) { Segment = segment });
        }

        SegmentMetadata marked = segment with { IsSequenced = true };
        PartitionMetadata after = partition.With(marked).Tidied(); // Earlier segments are no longer needed for producer recovery.
        return new MetadataTransition(
            state.With(command.Partition, after),
            new MetadataResult(MetadataOutcome.Done) { Segment = marked },
            [new SegmentMarkedSequenced(command.Partition, marked.Number), .. StartTransition.Gone(command.Partition, partition, after)]);
    }
}
