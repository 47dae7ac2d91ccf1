namespace Walrus.Cluster;

/// <summary>How people call what the metadata has numbers for, in logs and errors.</summary>
public static class PeopleNames
{
    /// <summary>A partition as <c>orders/1</c>; by its numbers when its topic is not known.</summary>
    public static string NameOf(this ClusterMetadata state, PartitionId partition) =>
        state.FindTopic(partition.Topic) is { } topic ? $"{topic.Name}/{partition.Number}" : partition.ToString();

    /// <summary>A segment as <c>3 of orders/1 (7/1/3)</c>: a store and <c>walrus-cli inspect</c> know the numbers only.</summary>
    public static string NameOf(this ClusterMetadata state, SegmentId segment) =>
        state.FindTopic(segment.Partition.Topic) is null ? segment.ToString() : $"{segment.Number} of {state.NameOf(segment.Partition)} ({segment})";

    /// <summary>A node as <c>2 (orders-b)</c>; by its number when it has no name.</summary>
    public static string NameOf(this ClusterMetadata state, NodeId node) =>
        state.FindNode(node) is { } known && known.Name != $"node-{node}" ? $"{node} ({known.Name})" : node.ToString();

    /// <summary>Any of what the metadata has a name for; null for everything else.</summary>
    public static string? FindName(this ClusterMetadata state, object? value) => value switch
    {
        SegmentId segment => state.NameOf(segment),
        PartitionId partition => state.NameOf(partition),
        NodeLife life => state.NameOf(life.Node),
        NodeId node => state.NameOf(node),
        IPeopleNamed named => named.NameIn(state),
        _ => null,
    };

    /// <summary>Nodes as <c>node 2</c> or <c>nodes 1, 2 and 3</c>.</summary>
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

/// <summary>Something that logs know by numbers, and that can say itself how people call it.</summary>
internal interface IPeopleNamed
{
    /// <summary>Its name, by the names that the metadata has for what it is made of.</summary>
    string NameIn(ClusterMetadata state);
}
