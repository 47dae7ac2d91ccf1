using Walrus.Broker.Kafka.Groups;
using Walrus.Cluster;

namespace Walrus.Broker.Kafka;

/// <summary>The parts of the data plane that Kafka handlers use. The cluster simulator assembles its own.</summary>
internal interface IKafkaData
{
    SegmentHost Segments { get; }

    PartitionRouter Router { get; }

    PartitionReader Reader { get; }

    CommittedEnds Ends { get; }

    GroupHost KafkaGroups { get; }

    GroupRelay KafkaRelay { get; }
}
