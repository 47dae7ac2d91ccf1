using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Retention deletes one segment more than the topic's limits require.</summary>
internal sealed class TrimsOneMoreThanItMust : Mistake
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, command =>
        Exceed(command, node.World.Oracle.Metadata.Newest));

    public override bool CanShowIn(ClusterPlan plan) => plan.Disks.IsAnythingTrimmed;

    private static MetadataCommand Exceed(MetadataCommand command, ClusterMetadata state) => command switch
    {
        TrimSegments trim when state.FindPartition(trim.Partition)?.Find(trim.Through.Next) is { IsSealed: true } =>
            trim with { Through = trim.Through.Next },
        AdvanceStarts advance => new AdvanceStarts([.. advance.Starts.Select(start => Exceed(start, state))]),
        _ => command,
    };

    private static PartitionStart Exceed(PartitionStart start, ClusterMetadata state) =>
        start with { Start = state.FindPartition(start.Partition)?.At(start.Start)?.SealedEnd ?? start.Start };
}

/// <summary>After a trim, a node also deletes its replica of the next segment.</summary>
internal sealed class DeletesMoreThanWasAgreed : Mistake
{
    public override ClusterMetadata Believed(ClusterMetadata right, NodeSetting node)
    {
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in right.Partitions().ToArray())
        {
            if (!topic.IsInternal && partition.First.Number.Value > 1 && partition.First.IsSealed)
            {
                right = right.With(id, new PartitionMetadata(partition.Segments.RemoveAt(0)));
            }
        }

        return right;
    }
}

/// <summary>A read of trimmed records returns the end of the log.</summary>
internal sealed class PassesTheGoneForTheEnd : Mistake
{
    public override IPartitionReader Reader(IPartitionReader right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionReader right) : ReaderInFront(right)
    {
        public override async ValueTask<PartitionRead> ReadAsync(
            PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            PartitionRead read = await base.ReadAsync(partition, from, bytesMax, cancellationToken);
            return read.Status == PartitionReadStatus.OutOfRange ? read with { Status = PartitionReadStatus.AtEnd } : read;
        }
    }
}

/// <summary>Size retention counts each replica's bytes twice.</summary>
internal sealed class CountsBytesTwice : Mistake
{
    public override bool CanShowIn(ClusterPlan plan) => plan.Disks.Retention.Any(static bounds => bounds.BytesMax is not null);

    public override bool IsFoundBy(Exception? failure) =>
        failure?.ToString().Contains("RetentionKeepsWhatItMust", StringComparison.Ordinal) == true;

    public override ISegmentPeers Peers(ISegmentPeers right, NodeSetting node) => new Front(right);

    private sealed class Front(ISegmentPeers right) : PeersInFront(right)
    {
        public override async ValueTask<ReplicaAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken)
        {
            ReplicaAges? ages = await base.AgesAsync(node, request, cancellationToken);
            return ages is null ? null : ages with { Bytes = 2 * ages.Bytes };
        }
    }
}
