using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// What an operator changes while the cluster is at work. Nobody tries again when no answer comes: it may have been done.
/// </summary>
internal sealed class MetadataPerformer(ClusterWorld world)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly List<Task> _proposals = [];

    /// <summary>
    /// Completes when no proposal is under way. A node repeats one until the metadata has a leader, which may be well after the network has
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

        // Up to what readers see, now and then all of it.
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
