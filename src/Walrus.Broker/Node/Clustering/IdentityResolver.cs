using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Node.Joining;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Finds out the node's identity for this start and where the others are, before anything else starts: reads and writes the node's record, and asks members
/// where the record does not say enough.
/// </summary>
internal static class IdentityResolver
{
    /// <summary>
    /// The record of this life, durably saved, with the cluster's id in it; the peers in it are where to begin. A node that joins is registered when this
    /// returns.
    /// </summary>
    /// <exception cref="NodeStartException">The store belongs to another node or cluster, or no member takes this node in.</exception>
    public static async Task<StartPlan> EnterAsync(NodeDependencies parts, NodeRecordStore store, CancellationToken cancellationToken)
    {
        StartPlan plan = StartPlan.Decide(store.Load(), parts.Options, parts.Advertised.Peer, Guid.NewGuid, parts.Directory);
        await using IAsyncDisposable? waiting = plan.MayBeKnown || (plan.Record.Phase == NodePhase.Joining && !parts.Options.InitialPeers.IsEmpty)
            ? parts.Links.Wait(parts.Options.NodeId, parts.Advertised.Peer, new WaitingService(founds: plan.MayBeKnown))
            : null;
        if (plan.MayBeKnown && await Client(parts, plan).IsThereAClusterAsync(cancellationToken))
        {
            plan = plan.Joins();
        }

        if (plan.Record is { Phase: NodePhase.Founding, Starts: 1 })
        {
            PeerAuthentication authentication = new(ClusterSecret.Generate(), IsRequired: true);
            plan = plan with { Record = plan.Record with { Secret = SecretRecord.Of(authentication) } };
        }

        await store.SaveAsync(plan.Record, cancellationToken);
        NodeRecord record = plan.Record.Phase switch
        {
            NodePhase.Joining => await JoinAsync(parts, store, plan, cancellationToken),
            NodePhase.Member when !plan.Ask.IsEmpty => await RefreshAsync(parts, plan, cancellationToken),
            _ => plan.Record,
        };
        await store.SaveAsync(record, cancellationToken);
        return plan with { Record = record };
    }

    /// <summary>
    /// Each step is remembered before the next is taken, so that a node that is killed at any moment goes on: as what it comes, then that it was taken in.
    /// </summary>
    private static async Task<NodeRecord> JoinAsync(NodeDependencies parts, NodeRecordStore store, StartPlan plan, CancellationToken cancellationToken)
    {
        // Taken in at an earlier start that did not come to its end, perhaps: then the members of that time can be asked as well.
        ImmutableArray<PeerAddress> ask = [.. plan.Ask, .. plan.Record.Peers.Select(peer => new PeerAddress(peer.Host, peer.Port))];
        if (ask.IsEmpty)
        {
            throw new NodeStartException($"--join: the store in {parts.Directory} belongs to a node that was to join a cluster and never did; say which member to ask.");
        }

        JoinClient client = Client(parts, plan with { Ask = ask });
        NodeRecord record = plan.Record;
        JoinResponse answer = await client.JoinAsync(Registration(parts, record), cancellationToken);
        while (answer.ComeAs is { } incarnation)
        {
            record = record with { Starts = Math.Max(incarnation, record.Starts), Replaces = true };
            await store.SaveAsync(record, cancellationToken);
            answer = await client.JoinAsync(Registration(parts, record), cancellationToken);
        }

        return record with
        {
            Cluster = answer.Cluster,
            StoreNumber = answer.StoreNumber,
            Secret = answer.Secret,
            Peers = [.. answer.Members.Where(peer => peer.Node != record.Node)],
        };
    }

    private static JoinRegistration Registration(NodeDependencies parts, NodeRecord record) => new(
        record.Node,
        parts.Engine.StoreId,
        record.Starts,
        NameOf(parts),
        parts.Advertised.ClientHost,
        parts.Advertised.ClientPort,
        parts.Advertised.Peer.Host,
        parts.Advertised.Peer.Port)
    {
        Cluster = record.Cluster,
        Replaces = record.Replaces,
    };

    private static async Task<NodeRecord> RefreshAsync(NodeDependencies parts, StartPlan plan, CancellationToken cancellationToken)
    {
        FoundMembers found = await Client(parts, plan).FindAsync(new ClusterId(plan.Record.Cluster), parts.Directory, cancellationToken);
        Dictionary<long, PeerRecord> peers = plan.Record.Peers.ToDictionary(peer => peer.Node);
        foreach ((NodeId node, PeerAddress address) in found.Asked.AddRange(found.Others))
        {
            if (node.Value != plan.Record.Node)
            {
                peers[node.Value] = new PeerRecord(node.Value, address.Host, address.Port);
            }
        }

        return plan.Record with { Peers = [.. peers.Values] };
    }

    /// <summary>What goes on asking while there is no leader; silent, for the first asking has said in the log what there was to say.</summary>
    public static MemberSearch Search(NodeDependencies parts, StartPlan plan, PeerNetwork network, Func<bool> hasLeader) => new(
        Client(parts with { Logging = NullLoggerFactory.Instance }, plan),
        (new ClusterId(plan.Record.Cluster), new NodeId(plan.Record.Node)),
        network,
        hasLeader,
        parts.Time);

    /// <summary>How people call the node.</summary>
    public static string NameOf(NodeDependencies parts) => parts.Options.NodeName ?? $"node-{parts.Options.NodeId}";

    private static JoinClient Client(NodeDependencies parts, StartPlan plan) =>
        new(parts.Links.Guest(parts.Advertised.Peer), plan.Ask, parts.Time, parts.Logging.CreateLogger<JoinClient>())
        {
            Credential = parts.Options.AdminPassword is { } password ? (parts.Options.AdminUser, password) : null,
            Secret = plan.Record.Secret?.ToAuthentication()?.Secret,
        };
}
