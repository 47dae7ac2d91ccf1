using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// A partition's segments and offsets, as confirmed by its leader. They are at least as recent as any earlier response from any node.
/// </summary>
/// <param name="Metadata">The segments.</param>
/// <param name="HighWatermark">The end of the committed records.</param>
/// <param name="LogEnd">The end of the leader's log, including records acknowledged with <c>acks=1</c> but not yet committed.</param>
internal readonly record struct ConfirmedPartition(PartitionMetadata Metadata, Offset HighWatermark, Offset LogEnd)
{
    /// <summary>The last stable offset, or null while a new leader recovers its open transactions.</summary>
    public Offset? StableEnd { get; init; }
}
