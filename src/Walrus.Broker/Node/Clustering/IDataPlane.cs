using Walrus.Broker.Node.KafkaGroups;
using Walrus.Cluster;

namespace Walrus.Broker.Node.Clustering;

/// <summary>The parts of the data plane that Kafka handlers use. The cluster simulator assembles its own.</summary>
internal interface IDataPlane
{
    SegmentHost Segments { get; }

    PartitionRouter Router { get; }

    PartitionReader Reader { get; }

    CommittedEnds Ends { get; }

    GroupHost KafkaGroups { get; }

    GroupRelay KafkaRelay { get; }
}
