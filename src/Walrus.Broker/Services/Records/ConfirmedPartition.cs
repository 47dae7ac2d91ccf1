using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>A partition as confirmed by its leader. It includes everything that a client can have seen on any node before.</summary>
/// <param name="Chain">The segments.</param>
/// <param name="HighWatermark">The end of the committed records.</param>
/// <param name="LogEnd">The end of the leader's log, including records acknowledged with <c>acks=1</c> but not yet committed.</param>
internal readonly record struct ConfirmedPartition(PartitionMetadata Chain, Offset HighWatermark, Offset LogEnd);
