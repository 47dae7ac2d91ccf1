using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;

namespace Walrus.Simulation.Cluster;

/// <summary>The broker's services and Kafka handlers on a simulated node.</summary>
internal sealed class NodeKafka
{
    public NodeKafka(SimNode node, KafkaMistake? mistake)
    {
        DataPlane data = node.Data;
        TopicLookup topics = new(node.View, node.CatchUpAsync, node.Clock);
        LogServices services = new(node.View, topics, node.Proposer, data, node.Clock, injected: null, data.Tiering, data.ScheduleClock);
        Backup = new BackupService(node.View, topics, data.Reader, node.Clock);
        BackupCuts = new BackupCutService(
            node.View, services, mistake?.CommitHolds ?? data.Transactions.SendAsync, data.CompactionPause, node.Clock);
        data.Tiering?.Manifests.Describe =
            new TierManifestSource(node.View, topics, Backup, new(node.View, data.Reader, data.Ends), node.Clock).DescribeAsync;
        Produce = services.Produce;
        Queues = new QueueServices(node.View, services, data, node.Clock, node.Logs);
        KafkaGroupClient kafka = new(node.View, new(node.View, data.KafkaRelay, node.Clock));
        ConsumerGroupService groups = new(services, new(topics, data.Ends, data.Reader, data.Committed), Queues.Admin, kafka, node.View);
        Mirrors =
            new MirrorService(node.View, services, data, new(node.View, data, kafka, Queues.Restorer, Queues.Shares, groups), node.Clock);
        KafkaContext context = new(node.View, services, data, node.Clock, new KafkaOptions { CreatesTopics = false });
        Dispatcher = KafkaRequests.CreateDispatcher(
            context, Queues, new ControlledShutdown(node.View, () => Task.CompletedTask, node.Clock),
            static () => throw new NotSupportedException());
    }

    public KafkaDispatcher Dispatcher { get; }

    public BackupService Backup { get; }

    public BackupCutService BackupCuts { get; }

    public ProduceService Produce { get; }

    public MirrorService Mirrors { get; }

    public QueueServices Queues { get; }
}
