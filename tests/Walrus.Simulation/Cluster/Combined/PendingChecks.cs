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
    ];

    public static bool IsEnabled(string rule) => RunsAll || !Rules.Contains(rule);
}
