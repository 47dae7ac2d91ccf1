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
    public static async Task<StartPlan> EnterAsync(NodeDependencies context, NodeRecordStore store, CancellationToken cancellationToken)
    {
        StartPlan plan = StartPlan.Decide(store.Load(), context.Options, context.Advertised.Peer, Guid.NewGuid, context.Directory);
        await using IAsyncDisposable? waiting = plan.MayBeKnown
            || (plan.Record.Phase == NodePhase.Joining && !context.Options.InitialPeers.IsEmpty)
            ? context.Links.Wait(context.Options.NodeId, context.Advertised.Peer, new WaitingService(founds: plan.MayBeKnown))
            : null;
        if (plan.MayBeKnown && await Client(context, plan).IsThereAClusterAsync(cancellationToken))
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
            NodePhase.Joining => await JoinAsync(context, store, plan, cancellationToken),
            NodePhase.Member when !plan.Ask.IsEmpty => await RefreshAsync(context, plan, cancellationToken),
            _ => plan.Record,
        };
        await store.SaveAsync(record, cancellationToken);
        return plan with { Record = record };
    }

    /// <summary>Joins a cluster. Each step is persisted before the next, so a join can resume after a crash.</summary>
    private static async Task<NodeRecord> JoinAsync(
        NodeDependencies context, NodeRecordStore store, StartPlan plan, CancellationToken cancellationToken)
    {
        // An interrupted earlier join may have recorded further members to contact.
        ImmutableArray<PeerAddress> ask = [.. plan.Ask, .. plan.Record.Peers.Select(peer => new PeerAddress(peer.Host, peer.Port))];
        if (ask.IsEmpty)
        {
            throw new NodeStartException(
                $"--join: the node in {context.Directory} has not finished joining a cluster. Set --join to the peer address of a cluster "
                    + $"member.");
        }

        JoinClient client = Client(context, plan with { Ask = ask });
        NodeRecord record = plan.Record;
        JoinResponse response = await client.JoinAsync(Registration(context, record), cancellationToken);
        while (response.ComeAs is { } incarnation)
        {
            record = record with { Starts = Math.Max(incarnation, record.Starts), Replaces = true };
            await store.SaveAsync(record, cancellationToken);
            response = await client.JoinAsync(Registration(context, record), cancellationToken);
        }

        return record with
        {
            Cluster = response.Cluster,
            StoreNumber = response.StoreNumber,
            Secret = response.Secret,
            Peers = [.. response.Members.Where(peer => peer.Node != record.Node)],
        };
    }

    private static JoinRegistration Registration(NodeDependencies context, NodeRecord record) => new(
        record.Node,
        context.Engine.StoreId,
        record.Starts,
        NameOf(context),
        context.Advertised.ClientHost,
        context.Advertised.ClientPort,
        context.Advertised.Peer.Host,
        context.Advertised.Peer.Port)
    {
        Cluster = record.Cluster,
        Replaces = record.Replaces,
    };

    private static async Task<NodeRecord> RefreshAsync(NodeDependencies context, StartPlan plan, CancellationToken cancellationToken)
    {
        FoundMembers found =
            await Client(context, plan).FindAsync(new ClusterId(plan.Record.Cluster), context.Directory, cancellationToken);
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
    public static MemberSearch Search(NodeDependencies context, StartPlan plan, PeerNetwork network, Func<bool> hasLeader) => new(
        Client(context with { Logging = NullLoggerFactory.Instance }, plan),
        (new ClusterId(plan.Record.Cluster), new NodeId(plan.Record.Node)),
        network,
        hasLeader,
        context.Time);

    public static string NameOf(NodeDependencies context) => context.Options.NodeName ?? $"node-{context.Options.NodeId}";

    private static JoinClient Client(NodeDependencies context, StartPlan plan) =>
        new(context.Links.Guest(context.Advertised.Peer), plan.Ask, context.Time, context.Logging.CreateLogger<JoinClient>())
        {
            Credential = context.Options.AdminPassword is { } password ? (context.Options.AdminUser, password) : null,
            Authentication = plan.Record.Secret?.ToAuthentication(),
        };
}
