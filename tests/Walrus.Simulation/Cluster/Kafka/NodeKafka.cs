using Microsoft.Extensions.Logging;
using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Coordinators;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Node.Transactions;
using Walrus.Broker.Services;
using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>The broker's Kafka handlers and group coordinators on a simulated node.</summary>
internal sealed class NodeKafka : IDataPlane
{
    private static readonly TimeSpan FirstRebalanceDelay = TimeSpan.FromMilliseconds(100);

    public NodeKafka(SimNode node, NodeData data, SegmentPeers peers, INodeRpcClient calls, KafkaMistake? mistake)
    {
        (Segments, Router) = (data.Segments, data.Router);
        Reader = new PartitionReader(node.View, peers, Segments, peers.Log, node.Clock) { Remote = data.Remote };
        Ends = new CommittedEnds(node.View, peers, node.Clock);
        Committed = new CommittedReader(Reader, node.View, node.Clock);
        KafkaRelay = new CoordinatorRelay(node.View, calls);
        CoordinatorDependencies parts = new(node.View, Segments, Reader, node.Proposer, node.Clock, node.Logs.CreateLogger<GroupHost>());
        LeadershipCheck isLed = mistake?.Leadership ?? Ends.IsLedAsync;
        KafkaGroups = new GroupHost(parts, mistake?.SessionCalls ?? calls, isLed, FirstRebalanceDelay);
        Transactions = new TransactionService(parts, calls, isLed, Router, KafkaGroups, mistake is null ? null : mistake.Markers);
        TopicLookup topics = new(node.View, node.CatchUpAsync, node.Clock);
        LogServices services = new(node.View, topics, node.Proposer, this, node.Clock);
        Backup = new BackupService(node.View, topics, Reader, node.Clock);
        BackupCuts = new BackupCutService(
            node.View, services, mistake?.CommitHolds ?? Transactions.SendAsync, new(node.View, calls, node.Clock), node.Clock);
        KafkaContext context = new(node.View, services, this, node.Clock, new KafkaOptions { CreatesTopics = false });
        Dispatcher = KafkaRequests.CreateDispatcher(
            context, new ControlledShutdown(node.View, () => Task.CompletedTask, node.Clock),
            static () => throw new NotSupportedException());
    }

    public KafkaDispatcher Dispatcher { get; }

    public BackupService Backup { get; }

    public BackupCutService BackupCuts { get; }

    public SegmentHost Segments { get; }

    public PartitionRouter Router { get; }

    public PartitionReader Reader { get; }

    public CommittedReader Committed { get; }

    public CommittedEnds Ends { get; }

    public GroupHost KafkaGroups { get; }

    public TransactionService Transactions { get; }

    public CoordinatorRelay KafkaRelay { get; }
}
