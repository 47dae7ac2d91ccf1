using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// An operator's changes to the running cluster. A request without a response is not retried, because it may have succeeded.
/// </summary>
internal sealed class MetadataPerformer(ClusterWorld world)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly List<Task> _proposals = [];

    /// <summary>
    /// Completes when no proposal is in flight. A node retries one until the metadata has a leader, which may be well after the network has
    /// healed.
    /// </summary>
    public Task Ended => Task.WhenAll(_proposals);

    public void Begin(Fault change, SimNode node)
    {
        if (change.Kind == FaultKind.LevelRises)
        {
            Propose(node, new RaiseLevel(FormatLevel.Newest, new Guid(change.Dice, 0, 0, new byte[8])));
            return;
        }

        PartitionId partition = world.Oracle.Metadata.Newest.FindTopic(world.Plan.Topics[change.Aim.Number].Name)!.PartitionId(0);
        if (node.View.State.FindPartition(partition) is not { } known
            || node.Data.Segments.Find(new SegmentId(partition, known.Last.Number)) is not { } copy)
        {
            return;
        }

        // Trims at most to the high watermark, and sometimes exactly to it.
        long most = Math.Max(0, copy.Committed - known.Start);
        Offset start = known.Start + (change.Dice % 4 == 0 ? most : change.Dice % (most + 1));
        world.Oracle.Retention.MayBegin(partition, start);
        Propose(node, new AdvanceStarts([new PartitionStart(partition, start)]));
    }

    private void Propose(SimNode node, MetadataCommand command)
    {
        world.Note($"node {node.Number} proposes {command}");
        _proposals.Add(node.AskAsync(each => each.Proposer.ProposeAsync(command, CancellationToken.None), world.Clock, Patience));
    }
}
