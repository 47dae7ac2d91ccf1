using System.Diagnostics.Metrics;

namespace Walrus.Cluster;

/// <summary>Makes the meters of a node.</summary>
internal static class Meters
{
    /// <summary>A meter whose tag <c>walrus.node.id</c> tells the nodes of one process apart. The caller disposes it.</summary>
    public static Meter Of(string name, NodeId node) => new(new MeterOptions(name) { Tags = [new KeyValuePair<string, object?>("walrus.node.id", node.Value)] });
}
