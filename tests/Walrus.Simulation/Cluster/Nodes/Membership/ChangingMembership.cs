using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Node.Joining;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Runs the production code for joining and leaving. A node stores its identity and its peers' addresses, joins through a member, and
/// connects to the peers in the metadata. It maintains the metadata group's membership while it leads, and detects its own removal. Only
/// bootstrap is simplified: several nodes create the cluster at once.
/// </summary>
#pragma warning disable CA1001 // An incarnation ends like a killed process, so nothing is disposed.
internal sealed class ChangingMembership : NodeMembership
#pragma warning restore CA1001
{
    private readonly SimNode _node;
    private readonly NodeSetting _setting;
    private readonly NodeRecordStore _records;
    private readonly NodeDependencies _parts;
    private readonly EvictionMonitor _dismissal;
    private StartPlan? _plan;
    private NodeRecordUpdater? _keeper;
    private PeerDirectory? _directory;
    private MembershipReconciler? _members;
    private MemberSearch? _search;
    private RaftHost? _group;

    public ChangingMembership(SimNode node, NodeSetting setting, INodeLinks links)
    {
        _node = node;
        _setting = setting;
        _records = new NodeRecordStore(node.Engine, "/data");
        Life = new NodeIncarnation(setting.Life.Node, new Incarnation((_records.Load()?.Starts ?? 0) + 1));
        _dismissal = new EvictionMonitor(Life);
        PeerAddress own = SimNetwork.Address(node.Number);
        NodeOptions options = new() { NodeId = Life.Node, Join = setting.Asks == 0 ? null : SimNetwork.Address(setting.Asks) };
        _parts = new NodeDependencies(node.Engine, "/data", links, new Advertisement(own, own.Host, 9091), options, node.Clock, node.Logs);
    }

    public override NodeIncarnation Life { get; }

    public override RaftStart RaftStart => _plan!.RaftStart;

    public override MemberSet Founders => Plan.Record.Phase == NodePhase.Founding
        ? MemberSet.OfVoters([.. _setting.World.Plan.Founders.Select(founder => new NodeId(founder))])
        : MemberSet.Empty;

    public override Exception? Dismissed =>
        _dismissal.Evicted is { IsCompletedSuccessfully: true } told && !_setting.Mistake.StaysWhenRemoved ? told.Result : null;

    public override bool IsIn => _group is not null;

    private StartPlan Plan => _plan!;

    private bool IsFounder => _setting.World.Plan.Founders.Contains(_node.Number);

    public override async Task AdmitAsync()
    {
        if (IsFounder && _records.Load() is null)
        {
            _plan = new StartPlan(FirstRecord(), []);
            await _records.SaveAsync(_plan.Record, CancellationToken.None);
        }
        else
        {
            _plan = await IdentityResolver.EnterAsync(_parts, _records, CancellationToken.None);
        }
    }

    public override void RegisterWith(PeerServices services) => services.Observe(_dismissal).OnGuestRequest(
        ClusterChannels.Joining,
        JoinClient.Kind,
        new JoinService(
            _node.View,
            _node.Proposer,
            () => NodeRecordUpdater.Peers(_node.View.State, _group!.Status.Members, NodeId.None),
            static _ => ValueTask.FromResult(true), // Access is always open here, so stale metadata admits no unauthorized node.
            _node.Clock,
            _node.Logs));

    public override void Join(PeerNetwork network, RaftHost group)
    {
        _group = group;
        _keeper = new NodeRecordUpdater(_records, Plan.Record, () => group.Status.Members, _node.Logs.CreateLogger<NodeRecordUpdater>());
        _members = new MembershipReconciler(group, _node.View, _node.Logs.CreateLogger<MembershipReconciler>());
        _search = IdentityResolver.Search(_parts, Plan, network, () => !group.Status.Leader.IsNone);
        _directory = new PeerDirectory(Life.Node, network, member => GroupMembers.Contain(group.Status.Members, member));
        foreach (PeerRecord peer in Plan.Record.Peers)
        {
            _directory.Add(new NodeId(peer.Node), new PeerAddress(peer.Host, peer.Port));
        }
    }

    public override void Reconcile(ClusterMetadata state)
    {
        _dismissal.Reconcile(_node.Replayed, _group!.Status);
        _directory!.Reconcile(_node.Replayed);
        _keeper!.Reconcile(state);
        _members!.Reconcile(state);
    }

    public override IEnumerable<Task> Run(CancellationToken stop) =>
    [
        BackgroundWork.Start(() => _members!.RunAsync(stop), CancellationToken.None),
        BackgroundWork.Start(() => SearchAsync(stop), CancellationToken.None),
    ];

    public override async Task EnterAsync()
    {
        if (IsFounder)
        {
            await new NodeEntrance(_node, _setting).EnterAsync();
            await _keeper!.BecomeMemberAsync();
        }
        else
        {
            await new NodeRegistration(
                _parts,
                _node.View,
                _node.Proposer,
                _node.Upgrade,
                _node.Data.Segments.Settled,
                _node.Logs.CreateLogger<NodeRegistration>()).EnterAsync(Plan.Record, _keeper!.BecomeMemberAsync, CancellationToken.None);
        }
    }

    private NodeRecord FirstRecord() => new()
    {
        Node = Life.Node.Value,
        Cluster = NodeEntrance.Home.Value,
        Phase = NodePhase.Founding,
        Starts = 1,
        Peers =
        [
            .. _setting.World.Plan.Founders.Where(other => other != _node.Number)
            .Select(other => new PeerRecord(other, SimNetwork.Address(other).Host, SimNetwork.Address(other).Port)),
        ],
    };

    /// <summary>The search ends when there is a leader. The loop must not end with it, because that would count as a failure.</summary>
    private async Task SearchAsync(CancellationToken stop)
    {
        await _search!.RunAsync(stop);
        await Task.Delay(Timeout.InfiniteTimeSpan, _node.Clock, stop);
    }
}
