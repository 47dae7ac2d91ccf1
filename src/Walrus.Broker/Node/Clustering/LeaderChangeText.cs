using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Tells operators why a leader moved.</summary>
internal static class LeaderChangeText
{
    /// <summary>Returns the name in JSON, or null if the leader stayed or the reason is unknown.</summary>
    public static string? NameOf(LeaderChange change) => change switch
    {
        LeaderChange.Rotation => "rotation",
        LeaderChange.Balance => "balance",
        LeaderChange.Drain => "drain",
        LeaderChange.Shutdown => "shutdown",
        LeaderChange.DiskFull => "disk_full",
        LeaderChange.Unhealthy => "unhealthy",
        LeaderChange.Reassignment => "reassignment",
        LeaderChange.Failover => "failover",
        _ => null,
    };

    /// <summary>Returns a clause that follows "because", or null.</summary>
    public static string? Describe(LeaderChange change, string formerLeader) => change switch
    {
        LeaderChange.Rotation => "leaders rotate when a segment is full",
        LeaderChange.Balance => $"{formerLeader} led too many partitions",
        LeaderChange.Drain => $"{formerLeader} is draining",
        LeaderChange.Shutdown => $"{formerLeader} is stopping",
        LeaderChange.DiskFull => $"{formerLeader} has a full disk",
        LeaderChange.Unhealthy => $"{formerLeader} has had a slow disk or broken links",
        LeaderChange.Reassignment => "a reassignment has requested it",
        _ => null,
    };
}
