using System.Diagnostics.Metrics;

namespace Walrus.Cluster;

internal static class Meters
{
    /// <summary>Creates a meter tagged with <c>walrus.node.id</c>. The caller disposes it.</summary>
    public static Meter Of(string name, NodeId node) =>
        new(new MeterOptions(name) { Tags = [new KeyValuePair<string, object?>("walrus.node.id", node.Value)] });
}
