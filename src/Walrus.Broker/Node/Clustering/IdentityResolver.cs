using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Node.Joining;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Determines the node's identity and its peers at startup, from the stored node record and, if necessary, from other members.
/// </summary>
internal static class IdentityResolver
{
    /// <summary>
    /// Determines the node's identity, saves it durably and returns the start plan. A new node that joins a cluster is also registered with
    /// that cluster before this method returns.
    /// </summary>
    /// <exception cref="NodeStartException">The store belongs to another node or cluster, or no member accepts this node.</exception>
    public static async Task<StartPlan> EnterAsync(NodeDependencies parts, NodeRecordStore store, CancellationToken cancellationToken)
    {
        StartPlan plan = StartPlan.Decide(store.Load(), parts.Options, parts.Advertised.Peer, Guid.NewGuid, parts.Directory);
        await using IAsyncDisposable? waiting = plan.MayBeKnown
            || (plan.Record.Phase == NodePhase.Joining && !parts.Options.InitialPeers.IsEmpty)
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

    /// <summary>Joins a cluster. Each step is persisted before the next, so a join can resume after a crash.</summary>
    private static async Task<NodeRecord> JoinAsync(
        NodeDependencies parts, NodeRecordStore store, StartPlan plan, CancellationToken cancellationToken)
    {
        // An interrupted earlier join may have recorded further members to contact.
        ImmutableArray<PeerAddress> ask = [.. plan.Ask, .. plan.Record.Peers.Select(peer => new PeerAddress(peer.Host, peer.Port))];
        if (ask.IsEmpty)
        {
            throw new NodeStartException(
                $"--join: the node in {parts.Directory} has not finished joining a cluster. Set --join to the peer address of a cluster "
                    + $"member.");
        }

        JoinClient client = Client(parts, plan with { Ask = ask });
        NodeRecord record = plan.Record;
        JoinResponse response = await client.JoinAsync(Registration(parts, record), cancellationToken);
        while (response.ComeAs is { } incarnation)
        {
            record = record with { Starts = Math.Max(incarnation, record.Starts), Replaces = true };
            await store.SaveAsync(record, cancellationToken);
            response = await client.JoinAsync(Registration(parts, record), cancellationToken);
        }

        return record with
        {
            Cluster = response.Cluster,
            StoreNumber = response.StoreNumber,
            Secret = response.Secret,
            Peers = [.. response.Members.Where(peer => peer.Node != record.Node)],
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

    /// <summary>
    /// Creates the loop that rediscovers peers while there is no Raft leader. Its logging is disabled, because the discovery at startup has
    /// already logged the same problems.
    /// </summary>
    public static MemberSearch Search(NodeDependencies parts, StartPlan plan, PeerNetwork network, Func<bool> hasLeader) => new(
        Client(parts with { Logging = NullLoggerFactory.Instance }, plan),
        (new ClusterId(plan.Record.Cluster), new NodeId(plan.Record.Node)),
        network,
        hasLeader,
        parts.Time);

    public static string NameOf(NodeDependencies parts) => parts.Options.NodeName ?? $"node-{parts.Options.NodeId}";

    private static JoinClient Client(NodeDependencies parts, StartPlan plan) =>
        new(parts.Links.Guest(parts.Advertised.Peer), plan.Ask, parts.Time, parts.Logging.CreateLogger<JoinClient>())
        {
            Credential = parts.Options.AdminPassword is { } password ? (parts.Options.AdminUser, password) : null,
            Authentication = plan.Record.Secret?.ToAuthentication(),
        };
}
