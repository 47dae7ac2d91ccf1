using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Formats metadata IDs as readable names for logs and errors.</summary>
public static class DisplayNames
{
    /// <summary>Formats a partition as <c>orders/1</c>, or numerically if the topic is unknown.</summary>
    public static string NameOf(this ClusterMetadata state, PartitionId partition) =>
        state.FindTopic(partition.Topic) is { } topic ? $"{topic.Name}/{partition.Number}" : partition.ToString();

    /// <summary>
    /// Formats a segment as <c>3 of orders/1 (7/1/3)</c>. The numeric ID matches the output of <c>walrus-cli inspect</c>.
    /// </summary>
    public static string NameOf(this ClusterMetadata state, SegmentId segment) =>
        state.FindTopic(segment.Partition.Topic) is null
            ? segment.ToString()
            : $"{segment.Number} of {state.NameOf(segment.Partition)} ({segment})";

    /// <summary>Formats a node as <c>2 (orders-b)</c>, or as its ID if it has no name.</summary>
    public static string NameOf(this ClusterMetadata state, NodeId node) =>
        state.FindNode(node) is { } known && known.Name != $"node-{node}" ? $"{node} ({known.Name})" : node.ToString();

    /// <summary>Formats any supported ID type. Returns null for other values.</summary>
    public static string? FindName(this ClusterMetadata state, object? value) => value switch
    {
        SegmentId segment => state.NameOf(segment),
        PartitionId partition => state.NameOf(partition),
        NodeIncarnation incarnation => state.NameOf(incarnation.Node),
        NodeId node => state.NameOf(node),
        IHasDisplayName named => named.NameIn(state),
        _ => null,
    };

    /// <summary>Formats nodes as <c>node 2</c> or <c>nodes 1, 2 and 3</c>.</summary>
    public static string ListOf(IEnumerable<NodeId> nodes)
    {
        NodeId[] all = [.. nodes.Distinct().Order()];
        return all.Length switch
        {
            0 => "no node",
            1 => $"node {all[0]}",
            _ => $"nodes {string.Join(", ", all[..^1])} and {all[^1]}",
        };
    }
}

/// <summary>An ID that can resolve its display name from the metadata.</summary>
internal interface IHasDisplayName
{
    string NameIn(ClusterMetadata state);
}
