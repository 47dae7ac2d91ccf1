using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;

namespace Walrus.Broker.Services;

/// <summary>A node's services, shared by all front ends. Services do not authorize: a front end must do that before each call.</summary>
internal sealed class BrokerServices
{
    public BrokerServices(ClusterNode node, NodeOptions options, TimeProvider time)
    {
        (IClusterView view, DataPlane data) = (node.View, node.Data);
        TopicLookup lookup = new(view, node.CatchUpAsync, time);
        Log = new LogServices(view, lookup, node.Proposer, data, time, options.Faults?.Errors, data.Tiering, data.ScheduleClock);
        Log.Topics.Log = node.Logging.CreateLogger<TopicService>();
        InternalKafkaClient kafka = new(view, data.KafkaRelay, time);
        KafkaGroupClient kafkaGroups = new(view, kafka);
        Transactions = new TransactionAdminService(view, lookup, kafka, time);
        Offsets = new OffsetResolver(lookup, data.Ends, data.Reader, data.Committed);
        RecordDeletion = new RecordDeletionService(Offsets, Log.Topics);
        Blockers = new BlockingTransactions(Log, Transactions, kafka);
        Sizes = data.Contents;
        Schedules = data.Schedules;
        Log.Metadata.FindSuspension = () => node.Mismatches.Suspension;
        Queues = new QueueServices(view, Log, data, time, node.Logging);
        ConsumerGroups = new ConsumerGroupService(Log, Offsets, Groups, kafkaGroups, view);
        Deliveries = new DeliveryService(view, lookup, Log.FetchResolver, data.Cursors, data.Groups, time);
        Access = new AccessService(view, Log.Metadata, node.CatchUpAsync, data.Budgets, options.Tokens, options.RequiresLogins);
        Schemas = new SchemaService(view, Log.Metadata, node.CatchUpAsync)
        {
            IsReadOnly = options.SchemaRegistry == ConsoleMode.ReadOnly,
            StateTotal = node.Data.StateTotal,
        };
        Secret = new SecretService(view, lookup, Log.Metadata);
        Readiness = new ReadinessService(node.Group, view, node.Census, time);
        Status = new ClusterStatusService(node.Group, view, node.Census, node.LevelOf, time)
        {
            Warnings = () => [.. node.SecurityWarnings.Current.Append(Secret.Warning).OfType<string>()],
            Tier = new TierStatus(view, data.Tier, data.Tiering?.Ownership, data.Budgets.Segments, time),
            Stats = node.Figures,
            Clock = data.Clock,
            Mismatches = node.Mismatches,
        };
        Admin = new ClusterAdminService(
            view, lookup, Log.Metadata, node.Census, HasVote, node.LevelOf, node.Logging.CreateLogger<ClusterAdminService>());
        Backup = new BackupService(view, lookup, data.Reader, time);
        BackupCuts = new BackupCutService(view, Log, data.Transactions.SendAsync, data.CompactionPause, time);
        Restore = new RestoreService(
            view, lookup, Log.Topics, data, kafkaGroups, Queues.Restorer, new AdoptionService(view, Log, data.Tiering?.Ownership));
        data.Tiering?.Manifests.Describe =
            new TierManifestSource(view, lookup, Backup, new(view, data.Reader, data.Ends), time).DescribeAsync;
        Mirrors = new MirrorService(view, Log, data, new(view, data, kafkaGroups, Queues.Restorer, Queues.Shares, ConsumerGroups), time);
        MessageSizes = new MessageSizeLimits(() => view.State, options.FrameBytesMax);

        bool HasVote(NodeId member) => GroupMembers.HasVote(node.Group.Status.Members, member);
    }

    public LogServices Log { get; }

    public OffsetResolver Offsets { get; }

    public RecordDeletionService RecordDeletion { get; }

    public BlockingTransactions Blockers { get; }

    public SegmentContents Sizes { get; }

    public QueueServices Queues { get; }

    public ScheduleQueries Schedules { get; }

    public GroupAdminService Groups => Queues.Admin;

    public ConsumerGroupService ConsumerGroups { get; }

    public TransactionAdminService Transactions { get; }

    public DeliveryService Deliveries { get; }

    public AccessService Access { get; }

    public SchemaService Schemas { get; }

    public SecretService Secret { get; }

    public ClusterStatusService Status { get; }

    public ReadinessService Readiness { get; }

    public ClusterAdminService Admin { get; }

    public BackupService Backup { get; }

    public BackupCutService BackupCuts { get; }

    public RestoreService Restore { get; }

    public MirrorService Mirrors { get; }

    public MessageSizeLimits MessageSizes { get; }
}
