namespace Walrus.Simulation.Cluster;

/// <summary>
/// The checks that the product is known to fail. They run only with <c>WALRUS_PENDING_CHECKS=1</c>. Remove each from this list together
/// with its fix.
/// </summary>
internal static class PendingChecks
{
    private static readonly bool RunsAll = Environment.GetEnvironmentVariable("WALRUS_PENDING_CHECKS") == "1";

    private static readonly string[] Rules =
    [
        // Restarts and rollovers reset the expiry time.
        WeeksCheck.GroupsExpire,
        WeeksCheck.TransactionalIdsExpire,

        // A node keeps its leaderships as long as the metadata leader reaches it.
        LastingFaultCheck.ProgressRule(LastingFaultKind.HungDisk),
        LastingFaultCheck.ProgressRule(LastingFaultKind.TwoBrokenLinks),

        // A follower that may have lost unflushed records does not count in a failover of that segment, even after it has caught up.
        LastingFaultCheck.ProgressAfterUnflushedPowerLoss,

        // Balancing returns leaderships to a node with a broken link.
        LastingFaultCheck.SettlingRule(LastingFaultKind.BrokenLink),
        LastingFaultCheck.SettlingRule(LastingFaultKind.TwoBrokenLinks),
    ];

    public static bool IsEnabled(string rule) => RunsAll || !Rules.Contains(rule);
}
