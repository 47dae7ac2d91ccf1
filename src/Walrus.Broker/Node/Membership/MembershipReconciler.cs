using System.Collections.Immutable;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>On Raft's leader: makes the group's members what the metadata says, a change at a time.</summary>
internal sealed partial class MembershipReconciler(RaftHost raft, IClusterView view, ILogger<MembershipReconciler> log)
{
    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    /// <summary>
    /// Wakes <see cref="RunAsync"/> when a change is due. To be called again and again: one that did not come about is tried again, and no event reports the
    /// members' progress.
    /// </summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (Next(raft.Status, state.Nodes, view.IsLive) != default)
        {
            _ = _due.Writer.TryWrite(true);
        }
    }

    /// <summary>Keeps until <paramref name="cancellationToken"/> is cancelled, which is how it ends.</summary>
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
            // The node stops.
        }
    }

    /// <summary>What the leader does next: hands over to <c>Heir</c>, or makes <c>Change</c>, or neither. Pure.</summary>
    internal static (NodeId Heir, MembershipChange? Change) Next(RaftStatus status, ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, Func<NodeId, bool> isLive)
    {
        if (!status.IsLeader)
        {
            return default;
        }

        // A removed node that is still needed votes, and leads only while no other can: when it starts again elsewhere, the metadata does not tell those that
        // are to follow it where it is.
        NodeId heir = GroupMembers.HeirOf(status, nodes, isLive);
        if (GroupMembers.IsRemoved(nodes, status.Id) && !heir.IsNone && !GroupMembers.IsRemoved(nodes, heir))
        {
            return (heir, null);
        }

        // Its own vote is for the next leader to take.
        MembershipChange? change = MembershipPolicy.Next(nodes, status.Members, isLive, learner => HasCaughtUp(status, learner));
        return change?.Node == status.Id ? (heir, null) : (NodeId.None, change);
    }

    /// <summary>As Raft judges it, which promotes no other.</summary>
    private static bool HasCaughtUp(RaftStatus status, NodeId learner) => status.Followers.Any(follower =>
        follower.Id == learner && follower.Matched != LogIndex.Zero && status.Last.Index - follower.Matched <= Limits.PromotionLagEntriesMax);

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        (NodeId heir, MembershipChange? next) = Next(raft.Status, view.State.Nodes, view.IsLive);
        if (!heir.IsNone)
        {
            _ = await raft.TransferLeadershipAsync(heir, cancellationToken);
        }

        if (next is not { } change)
        {
            return;
        }

        RaftAnswer answer = await raft.ChangeMembershipAsync(change, cancellationToken);
        if (answer.End == RaftEnd.Done)
        {
            LogChanged(change.Kind, RaftMember.NodeOf(change.Node), RaftMember.StoreOf(change.Node), string.Join(", ", GroupMembers.NodesOf(raft.Status.Members.Voters)));
        }
    }

    [LoggerMessage(1310, LogLevel.Information, "Metadata group: {Kind} node {Node} with its store number {Store}; voters are nodes {Voters}")]
    private partial void LogChanged(MembershipChangeKind kind, NodeId node, long store, string voters);
}
