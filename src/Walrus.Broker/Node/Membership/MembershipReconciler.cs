using System.Collections.Immutable;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>Runs on the Raft leader and applies <see cref="MembershipPolicy"/>, one change at a time.</summary>
internal sealed partial class MembershipReconciler(RaftHost raft, IClusterView view, ILogger<MembershipReconciler> log)
{
    private readonly Channel<bool> _due =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    /// <summary>
    /// Wakes <see cref="RunAsync"/> if a change is due. Must be called periodically, to retry failed changes and to observe learners'
    /// progress.
    /// </summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (Next(raft.Status, state.Nodes, view.IsLive, view.IsHealthy) != default)
        {
            _ = _due.Writer.TryWrite(true);
        }
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                _ = await _due.Reader.ReadAsync(cancellationToken);
                await LookAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <summary>Returns the leader's next action: a leadership transfer to the node <c>Heir</c>, a membership change, or neither.</summary>
    internal static (NodeId Heir, MembershipChange? Change) Next(
        RaftStatus status,
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes,
        Func<NodeId, bool> isLive,
        Func<NodeId, bool>? isHealthy = null)
    {
        if (!status.IsLeader)
        {
            return default;
        }

        // A removed node should lead only if no other node can. The metadata no longer tracks its address, so the other nodes could not
        // reach it after a restart at a new address.
        NodeId heir = GroupMembers.HeirOf(status, nodes, isLive);
        if (GroupMembers.IsRemoved(nodes, status.Id) && !heir.IsNone && !GroupMembers.IsRemoved(nodes, heir))
        {
            return (heir, null);
        }

        // The leader does not change its own membership. It transfers leadership first.
        MembershipChange? change =
            MembershipPolicy.Next(nodes, status.Members, isLive, learner => HasCaughtUp(status, learner), isHealthy, status.Id);
        return change?.Node == status.Id ? (heir, null) : (NodeId.None, change);
    }

    /// <summary>Mirrors Raft's own condition for promoting a learner.</summary>
    private static bool HasCaughtUp(RaftStatus status, NodeId learner) => status.Followers.Any(follower =>
        follower.Id == learner
            && follower.Matched != LogIndex.Zero
            && status.Last.Index - follower.Matched <= RaftNode.PromotionLagEntriesMax);

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        (NodeId heir, MembershipChange? next) = Next(raft.Status, view.State.Nodes, view.IsLive, view.IsHealthy);
        if (!heir.IsNone)
        {
            _ = await raft.TransferLeadershipAsync(heir, cancellationToken);
        }

        if (next is not { } change)
        {
            return;
        }

        RaftResult response = await raft.ChangeMembershipAsync(change, cancellationToken);
        if (response.End == RaftOutcome.Done)
        {
            LogChanged(
                change.Kind,
                RaftMember.NodeOf(change.Node),
                RaftMember.StoreOf(change.Node),
                string.Join(", ", GroupMembers.NodesOf(raft.Status.Members.Voters)));
        }
    }

    [LoggerMessage(
        1310,
        LogLevel.Information,
        "Applied the Raft membership change {Kind} to node {Node} (data directory replacements so far: {Store}). "
            + "The voters are now nodes {Voters}")]
    private partial void LogChanged(MembershipChangeKind kind, NodeId node, long store, string voters);
}
