using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The final checks of a run with membership changes. Removed nodes are gone and hold no replicas, new nodes are active, and every segment
/// has all its replicas.
/// </summary>
internal sealed class MemberEnding(ClusterWorld world)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public async Task DemandAsync()
    {
        await world.UntilAsync(() => world.Members.IsDone, "nodes to be removed", Patience);
        await world.UntilAsync(() => world.Up.Values.All(node => node.HasEntered), "all nodes to be active", Patience);
        await world.UntilAsync(IsGroupAsItShouldBe, "the metadata group to have the right members", Patience);
    }

    /// <summary>Every sealed segment must have a full replica set, without removed nodes.</summary>
    public async Task DemandCopiesAsync() =>
        await world.UntilAsync(
            () => world.Partitions.All(partition => world.Oracle.Metadata.Newest.FindPartition(partition)!.Segments.All(HasItsCopies)),
            "sealed segments to have all their replicas",
            Patience);

    private bool HasItsCopies(SegmentMetadata segment) => !segment.IsSealed || segment.SealedEnd == segment.Base || segment.IsRemote
        || (segment.Replicas.Count >= Math.Min(world.Plan.ReplicationFactor, world.Nodes.Count)
            && segment.Replicas.Nodes.All(node => world.Nodes.Contains((int)node.Value)));

    private bool IsGroupAsItShouldBe() => world.Up.Values.FirstOrDefault(node => node.LeadsGroup) is { } leader
        && leader.Members is { } members
        && MembershipPolicy.Next(leader.View.State.Nodes, members, leader.View.IsLive) is null
        && members.Voters.Length == Math.Min(VoterPolicy.TargetCount(leader.View.State.Nodes), world.Nodes.Count)
        && members.Voters.Concat(members.Learners).All(member => world.Nodes.Contains((int)RaftMember.NodeOf(member).Value));
}
