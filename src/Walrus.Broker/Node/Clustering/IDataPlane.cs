using Walrus.Cluster;
using Walrus.Cluster.Coordinators;

namespace Walrus.Broker.Node.Clustering;

/// <summary>The parts of the data plane that Kafka handlers use.</summary>
internal interface IDataPlane
{
    StateBudgets Budgets { get; }

    SegmentHost Segments { get; }

    KafkaPartitions KafkaPartitions { get; }

    PartitionRouter Router { get; }

    PartitionReader Reader { get; }

    CommittedReader Committed { get; }

    CommittedEnds Ends { get; }

    GroupHost KafkaGroups { get; }

    TransactionService Transactions { get; }

    CoordinatorRelay KafkaRelay { get; }
}
