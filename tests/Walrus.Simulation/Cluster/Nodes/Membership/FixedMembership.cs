using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The nodes and their addresses never change, although a disk may be replaced. This is cheap, and sufficient for most runs.
/// </summary>
internal sealed class FixedMembership(SimNode node, NodeSetting setting) : NodeMembership
{
    private MembershipReconciler? _members;

    public override NodeIncarnation Life => setting.Life;

    public override NodeId Member => RaftMember.Of(Life.Node, Store);

    public override RaftStart RaftStart => Store == 0 ? RaftStart.Found : RaftStart.Join;

    public override MemberSet Founders =>
        Store == 0 ? MemberSet.OfVoters([.. setting.World.Plan.Founders.Select(founder => new NodeId(founder))]) : MemberSet.Empty;

    private long Store => setting.Mistake.KeepsMembership ? 0 : setting.StoreNumber;

    public override void Join(PeerNetwork network, RaftHost group)
    {
        _members = setting.World.Plan.Disks.AreDisksStruck || setting.World.Plan.Features?.Zones is not null
            ? new MembershipReconciler(group, node.View, node.Logs.CreateLogger<MembershipReconciler>())
            : null;
        foreach (int other in setting.World.Plan.Founders.Where(other => other != node.Number))
        {
            _ = network.SetPeer(new NodeId(other), SimNetwork.Address(other));
        }
    }

    public override void Reconcile(ClusterMetadata state) => _members?.Reconcile(state);

    public override IEnumerable<Task> Run(CancellationToken stop) => _members is null ? [] : [_members.RunAsync(stop)];

    public override Task EnterAsync() => new NodeEntrance(node, setting).EnterAsync();
}
