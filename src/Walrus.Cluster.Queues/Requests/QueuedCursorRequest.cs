using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>A cursor operation. The values are part of the wire format.</summary>
internal enum CursorVerb
{
    /// <summary>Returns the next record and advances the cursor.</summary>
    Next = 1,

    /// <summary>Seeks to an offset.</summary>
    Place = 2,

    /// <summary>Returns the cursor's position.</summary>
    Position = 3,
}

/// <summary>A request to a cursor's coordinator. <paramref name="Position"/> is used only by a seek.</summary>
internal readonly record struct CursorRpcRequest(CursorVerb Verb, CursorKey Key, Offset Position = default) : INativeCoordinatorRequest
{
    public static string Noun => "cursor";

    public IHasDisplayName Subject => Key;

    public TopicId Topic => Key.Partition.Topic;

    public bool IsKnownIn(ClusterMetadata state) => state.FindPartition(Key.Partition) is not null;

    public PartitionNumber ShareOf(int partitions) => CursorTopic.PartitionOf(Key.Partition, Key.Name, partitions);
}

/// <summary>A cursor request queued at its coordinator.</summary>
internal sealed class QueuedCursorRequest(CursorRpcRequest request, CancellationToken cancellation)
    : QueuedCoordinatorRequest<CursorRpcRequest, CursorRpcResponse>(request, cancellation);
