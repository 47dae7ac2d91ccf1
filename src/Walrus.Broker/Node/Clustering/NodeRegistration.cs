using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Security;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Registers and activates this node at startup. The first node also bootstraps the cluster. Every step is idempotent.</summary>
internal sealed partial class NodeRegistration(
    NodeDependencies context,
    IClusterView view,
    IMetadataProposer proposer,
    BaselineUpgrade upgrade,
    Task settled,
    ILogger<NodeRegistration> log)
{
    /// <summary>Partition count of the internal topic that stores consumer positions, like Kafka's <c>__consumer_offsets</c>.</summary>
    private const int CursorTopicPartitions = 8;

    private static readonly TopicName FirstTopic = new("logs");

    /// <summary>
    /// Completes when the node is active, waiting indefinitely for a metadata leader. <paramref name="becomeMember"/> durably marks the
    /// node as a full member. If the node was removed from the cluster, the call waits until <see cref="EvictionMonitor"/> cancels it.
    /// </summary>
    /// <exception cref="NodeStartException">The cluster rejects the node.</exception>
    /// <exception cref="Storage.StorageException">The store cannot be written.</exception>
    public async Task EnterAsync(NodeRecord record, Func<Task> becomeMember, CancellationToken cancellationToken)
    {
        ClusterId cluster = new(record.Cluster);
        if (record.Phase == NodePhase.Founding)
        {
            await FoundAsync(record, cancellationToken);
        }

        if (record.Phase != NodePhase.Joining)
        {
            await ProposeAsync(Registration(cluster), cancellationToken);
        }

        await upgrade.RunAsync(cancellationToken);
        if (context.Options.RequiresLogins)
        {
            await RequireLoginsAsync(cancellationToken);
        }

        if (record.StoreNumber > 0)
        {
            // After a disk replacement, the node must determine which replicas it has lost before it is assigned new ones.
            await settled.WaitAsync(cancellationToken);
        }

        if (record.Phase == NodePhase.Joining)
        {
            // Persist the membership before this node becomes a voter. Otherwise a restart could deadlock: joining needs a leader, and its
            // election might need this node's vote.
            await FollowAsync(cancellationToken);
            await becomeMember();
        }

        await ProposeAsync(new ActivateNode(view.Own), cancellationToken);
        if (record.Phase == NodePhase.Founding && context.Options.CreatesLogsTopic)
        {
            await CreateAsync(FirstTopic, 1, view.State.WithPartitioner(TopicConfiguration.Default)!, cancellationToken);
        }

        await CreateAsync(CursorTopic.Name, CursorTopicPartitions, CursorTopic.Configuration, cancellationToken);
        if (record.Phase == NodePhase.Founding)
        {
            await becomeMember();
        }

        LogEntered(view.Own, cluster);
    }

    private async Task FoundAsync(NodeRecord record, CancellationToken cancellationToken)
    {
        if (context.Options.AdminPassword is "")
        {
            throw new NodeStartException(
                "The administrator's password (WALRUS_ADMIN_PASSWORD, or AdminPassword in an embedded broker) is empty, so anyone "
                + "could log in. Set a password, or remove the setting to create a cluster that accepts clients without a login.");
        }

        BootstrapCluster bootstrap = new(new ClusterId(record.Cluster), Defaults()) { Level = FormatLevel.Newest, Seed = Guid.NewGuid() };
        await ProposeAsync(bootstrap, cancellationToken);
        await upgrade.RunAsync(cancellationToken); // An older release may have begun the bootstrap.
        if (record.Secret?.ToAuthentication() is { } authentication)
        {
            await ProposeAsync(new CreateSecret(authentication.Secret), cancellationToken);
        }

        if (context.Options.AdminPassword is { } password && view.State.Access == AccessTable.Empty)
        {
            User administrator = PasswordUsers.Create(context.Options.AdminUser, password, isAdministrator: true);
            await ProposeAsync(new ChangeAccess(0, [new SetUser(administrator), new SetMode(AccessMode.Required)]), cancellationToken);
        }
    }

    /// <summary>Runs before the node serves clients, and before a joining node becomes a voter that the cluster would then miss.</summary>
    private async Task RequireLoginsAsync(CancellationToken cancellationToken)
    {
        await FollowAsync(cancellationToken);
        if (view.State.Access.Mode == AccessMode.Required)
        {
            return;
        }

        string create = view.State.Access.HasAdministrator ? "" : "`walrus-cli users create NAME --role admin`, then ";
        throw new NodeStartException(
            $"Node {view.Own.Node} has an administrator's password, but its existing cluster serves clients without a login. "
            + "Start it with --allow-open-access (AllowOpenAccess in an embedded broker, auth.open in the Helm chart). "
            + $"To require logins, give the clients their credentials, and run {create}`walrus-cli access required`.");
    }

    /// <summary>Waits until this node has applied its own registration, so that its Raft log is not empty.</summary>
    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        while (view.State is var state && state.FindNode(view.Own.Node)?.CurrentIncarnation != view.Own)
        {
            await view.ChangedAsync(state, cancellationToken);
        }
    }

    private ClusterConfiguration Defaults() => new(TopicSettings.Default with
    {
        ReplicationFactor = context.Options.ReplicationFactor,
        Acks = context.Options.Acks,
        SegmentEntriesMax = context.Options.SegmentEntriesMax,
    });

    private RegisterNode Registration(ClusterId cluster) => new()
    {
        Cluster = cluster,
        Node = view.Own.Node,
        Store = new StoreId(context.Engine.StoreId),
        Incarnation = view.Own.Incarnation,
        Name = IdentityResolver.NameOf(context),
        ClientAddress = new NodeAddress(context.Advertised.ClientHost, context.Advertised.ClientPort),
        PeerAddress = new NodeAddress(context.Advertised.Peer.Host, context.Advertised.Peer.Port),
    };

    private async Task CreateAsync(TopicName name, int partitions, TopicConfiguration configuration, CancellationToken cancellationToken)
    {
        while (view.State.FindTopic(name) is null)
        {
            if (SegmentPlacement.ForTopic(
                PlacementFacts.From(view),
                partitions,
                view.State.Configuration.TopicDefaults.ReplicationFactor) is { } places)
            {
                await ProposeAsync(
                    new CreateTopic
                    {
                        Uuid = TopicUuid.Of(Guid.NewGuid()),
                        Name = name,
                        Partitions = places,
                        AcceptsAnyCount = true,
                        Configuration = configuration,
                    },
                    cancellationToken);
                return;
            }

            await Task.Delay(ClusterTimeouts.PlacementPause, context.Time, cancellationToken);
        }
    }

    private async Task ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        while (true)
        {
            ProposalOutcome outcome = await proposer.ProposeAsync(command, cancellationToken);
            if (outcome.IsSuccess)
            {
                return;
            }

            if (outcome.Result is { Rejection: MetadataError.NodeRemoved } removed && removed.Node.Node == view.Own.Node)
            {
                // This node was removed, but the others may still need its Raft vote for a majority. Keep running until it is evicted.
                LogRemoved(view.Own.Node);
                await Task.Delay(Timeout.InfiniteTimeSpan, context.Time, cancellationToken);
            }

            if (outcome.Result is { } rejected)
            {
                throw new NodeStartException($"The cluster rejected node {view.Own.Node}: {Advice(rejected)}");
            }

            if (outcome.Status == ProposalStatus.Rejected)
            {
                throw NodeStartException.RaftStopped();
            }
        }
    }

    private string Advice(MetadataResult rejected) => rejected.Rejection switch
    {
        MetadataError.StaleIncarnation =>
            $"{MetadataErrorTexts.Describe(rejected)}, and this process is incarnation {view.Own.Incarnation} (the node's start counter). "
                + $"Either the data directory {context.Directory} is an outdated copy, or another process runs on a copy of it. If no such "
                + $"process is running, delete the directory and restart with --join set to the peer address of another node. The node "
                + $"then copies its data from the other nodes.",
        MetadataError.NodeIdTaken => $"{MetadataErrorTexts.Describe(rejected)}. "
            + $"If `walrus-cli repair` created {context.Directory}, do not start a cluster node from it. "
            + "Start the node with an empty data directory, and set --join to the peer address of another node. "
            + "The node then copies its data from the other nodes.",
        _ => $"{MetadataErrorTexts.Describe(rejected)}.",
    };

    [LoggerMessage(1320, LogLevel.Information, "Node {Life} is active in cluster {Cluster}")]
    private partial void LogEntered(NodeIncarnation life, ClusterId cluster);

    [LoggerMessage(
        1321,
        LogLevel.Warning,
        "Node {Node} was removed from the cluster. It serves no clients, and will exit when the quorum no longer needs its vote")]
    private partial void LogRemoved(NodeId node);
}
