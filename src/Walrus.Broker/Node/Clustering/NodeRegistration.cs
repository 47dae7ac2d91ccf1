using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Identity;
using Walrus.Cluster;
using Walrus.Security;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// What a node has to say to its cluster before it takes part in this life: its identity and address, and that it has caught up; and, where it founds the
/// cluster, what there is to begin with. Every step finds itself done when it was done before.
/// </summary>
internal sealed partial class NodeRegistration(NodeDependencies parts, IClusterView view, IMetadataProposer proposer, Task settled, ILogger<NodeRegistration> log)
{
    private static readonly TopicName FirstTopic = new("logs");

    /// <summary>Completes when the node takes part. Waits for a leader for as long as it takes.</summary>
    /// <param name="record">What the node begins with.</param>
    /// <param name="becomeMember">Remembers durably that the node is a member (<see cref="NodeRecordUpdater.BecomeMemberAsync"/>).</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="NodeStartException">
    /// The cluster refuses the node; the message says why. A removed one waits until it is cancelled: <see cref="EvictionMonitor"/> knows when it may go.
    /// </exception>
    /// <exception cref="Storage.StorageException">The store cannot be written.</exception>
    public async Task EnterAsync(NodeRecord record, Func<Task> becomeMember, CancellationToken cancellationToken)
    {
        ClusterId cluster = new(record.Cluster);
        if (record.Phase == NodePhase.Founding)
        {
            await ProposeAsync(new FoundCluster(cluster, Defaults()) { Level = FormatLevel.Newest, Seed = Guid.NewGuid() }, cancellationToken);
            if (record.Secret?.ToAuthentication() is { } authentication)
            {
                await ProposeAsync(new CreateSecret(authentication.Secret), cancellationToken);
            }

            if (parts.Options.AdminPassword is { } password && view.State.Access == AccessTable.Empty)
            {
                await ProposeAsync(new ChangeAccess(0, [new SetUser(Administrator(password)), new SetMode(AccessMode.Required)]), cancellationToken);
            }
        }

        if (record.Phase != NodePhase.Joining)
        {
            await ProposeAsync(Registration(cluster), cancellationToken);
        }

        if (record.StoreNumber > 0)
        {
            await settled.WaitAsync(cancellationToken); // Nothing new is given to a node that does not know yet for what it must not vouch.
        }

        if (record.Phase == NodePhase.Joining)
        {
            // Before it is active, for then it is given a vote: if it had to be taken in again, the members that take it in might need that vote to have a
            // leader.
            await FollowAsync(cancellationToken);
            await becomeMember();
        }

        await ProposeAsync(new ActivateNode(view.Own), cancellationToken);
        if (record.Phase == NodePhase.Founding)
        {
            await CreateAsync(FirstTopic, 1, TopicConfiguration.Default, cancellationToken);
        }

        await CreateAsync(CursorTopic.Name, Limits.CursorTopicPartitions, CursorTopic.Configuration, cancellationToken);
        if (record.Phase == NodePhase.Founding)
        {
            await becomeMember();
        }

        LogEntered(view.Own, cluster);
    }

    /// <summary>Waits until this node has applied its own registration: from then on it has a part of the log, which a member must have.</summary>
    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        while (view.State is var state && state.FindNode(view.Own.Node)?.Life != view.Own)
        {
            await view.ChangedAsync(state, cancellationToken);
        }
    }

    private User Administrator(string password) => ScramMechanisms.All.Aggregate(
        new User(parts.Options.AdminUser) { IsAdministrator = true },
        (user, mechanism) => user.With(ScramCredential.Of(mechanism, password, RandomNumberGenerator.GetBytes(ScramCredential.SaltBytes))));

    private ClusterConfiguration Defaults() => new(TopicSettings.Default with
    {
        ReplicationFactor = parts.Options.ReplicationFactor,
        Acks = parts.Options.Acks,
        SegmentEntriesMax = parts.Options.SegmentEntriesMax,
    });

    private RegisterNode Registration(ClusterId cluster) => new()
    {
        Cluster = cluster,
        Node = view.Own.Node,
        Store = new StoreId(parts.Engine.StoreId),
        Incarnation = view.Own.Incarnation,
        Name = IdentityResolver.NameOf(parts),
        ClientAddress = new NodeAddress(parts.Advertised.ClientHost, parts.Advertised.ClientPort),
        PeerAddress = new NodeAddress(parts.Advertised.Peer.Host, parts.Advertised.Peer.Port),
    };

    private async Task CreateAsync(TopicName name, int partitions, TopicConfiguration configuration, CancellationToken cancellationToken)
    {
        while (view.State.FindTopic(name) is null)
        {
            if (SegmentPlacement.ForTopic(PlacementFacts.From(view.State, view.CanLead, view.IsFull), partitions, view.State.Configuration.TopicDefaults.ReplicationFactor) is { } places)
            {
                await ProposeAsync(new CreateTopic { Uuid = TopicUuid.Of(Guid.NewGuid()), Name = name, Partitions = places, AcceptsAnyCount = true, Configuration = configuration }, cancellationToken);
                return;
            }

            await Task.Delay(Limits.PlacementPause, parts.Time, cancellationToken);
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

            if (outcome.Result is { Refusal: MetadataRefusal.NodeRemoved } removed && removed.Node.Node == view.Own.Node)
            {
                // Without its vote the others may be no majority. It votes while it waits here, and is dismissed when they can do without it.
                LogRemoved(view.Own.Node);
                await Task.Delay(Timeout.InfiniteTimeSpan, parts.Time, cancellationToken);
            }

            if (outcome.Result is { } refused)
            {
                throw new NodeStartException($"The cluster refuses node {view.Own.Node}: {Advice(refused)}");
            }

            if (outcome.Fate == ProposalFate.Rejected)
            {
                throw new NodeStartException("The metadata group of this node has stopped; the log says why.");
            }
        }
    }

    private string Advice(MetadataResult refused) => refused.Refusal switch
    {
        MetadataRefusal.StaleIncarnation => $"{RefusalTexts.Describe(refused)}, and this is incarnation {view.Own.Incarnation}. The data directory {parts.Directory} is an old copy, or a copy of it runs "
            + "elsewhere. It must not come back: when no other one runs, delete the directory, and start again with --join and a member's address; the node gets back what it held.",
        MetadataRefusal.NodeIdTaken => $"{RefusalTexts.Describe(refused)}. If {parts.Directory} was made by walrus-cli repair of the node's own directory: in a cluster the others have what it held. Start "
            + "with an empty directory instead, and with --join and a member's address.",
        _ => $"{RefusalTexts.Describe(refused)}.",
    };

    [LoggerMessage(1320, LogLevel.Information, "Node {Life} takes part in cluster {Cluster}")]
    private partial void LogEntered(NodeLife life, ClusterId cluster);

    [LoggerMessage(1321, LogLevel.Warning, "Node {Node} was removed from the cluster. It serves no clients, and ends by itself when the others can decide without its vote")]
    private partial void LogRemoved(NodeId node);
}
