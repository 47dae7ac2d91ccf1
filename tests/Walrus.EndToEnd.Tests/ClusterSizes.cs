using Walrus.Testing;

namespace Walrus.EndToEnd.Tests;

/// <summary>How much the tests do.</summary>
internal static class ClusterSizes
{
    /// <summary><c>WALRUS_CLUSTER_SECONDS</c>: how long load runs.</summary>
    public static TimeSpan Load => TimeSpan.FromSeconds(Sizes.Of("WALRUS_CLUSTER_SECONDS", 6, full: 60));

    /// <summary><c>WALRUS_CLUSTER_WRITERS</c>: writers of the stress test.</summary>
    public static int Writers => Sizes.Of("WALRUS_CLUSTER_WRITERS", 8, full: 16);

    /// <summary><c>WALRUS_CLUSTER_TOPICS</c>: topics of the many topics, each with a client of its own.</summary>
    public static int Topics => Sizes.Of("WALRUS_CLUSTER_TOPICS", 20, full: 100);

    /// <summary><c>WALRUS_CLUSTER_KILLS</c>: kills in the tests that kill.</summary>
    public static int Kills => Sizes.Of("WALRUS_CLUSTER_KILLS", 3, full: 6);

    /// <summary><c>WALRUS_CLUSTER_LEADER_KILLS</c>: kills of leaders under a client that sends again.</summary>
    public static int LeaderKills => Sizes.Of("WALRUS_CLUSTER_LEADER_KILLS", 3, full: 100);

    /// <summary><c>WALRUS_CLUSTER_PAUSE_SECONDS</c>: how long a leader stands still at least.</summary>
    public static TimeSpan Pause => TimeSpan.FromSeconds(Sizes.Of("WALRUS_CLUSTER_PAUSE_SECONDS", 0, full: 30));

    /// <summary><c>WALRUS_CLUSTER_KILL_SECONDS</c>: how long they go on killing at least.</summary>
    public static TimeSpan KillTime => TimeSpan.FromSeconds(Sizes.Of("WALRUS_CLUSTER_KILL_SECONDS", 0, full: 60));

    /// <summary><c>WALRUS_CLUSTER_REGISTRATIONS</c>: topics that are registered, without clients.</summary>
    public static int Registrations => Sizes.Of("WALRUS_CLUSTER_REGISTRATIONS", 200, full: 2_000);

    /// <summary>
    /// <c>WALRUS_CLUSTER_REGISTRATION_SECONDS_MAX</c>: how long the registrations may take. Only <c>eng/cluster-tests</c> sets a limit,
    /// because beside other tests it would measure the machine.
    /// </summary>
    public static TimeSpan? RegistrationMax =>
        Sizes.Of("WALRUS_CLUSTER_REGISTRATION_SECONDS_MAX", 0, full: 0) is > 0 and int seconds ? TimeSpan.FromSeconds(seconds) : null;

    /// <summary>
    /// <c>WALRUS_CLUSTER_RETRY_SECONDS</c>: how long a client tries one PUT before its user sees a failure. <c>eng/cluster-tests</c> sets
    /// the 10 s of the seeds' clients.
    /// </summary>
    public static TimeSpan RetryMax => TimeSpan.FromSeconds(Sizes.Of("WALRUS_CLUSTER_RETRY_SECONDS", 45, full: 45));

    /// <summary>How long a client waits for one answer.</summary>
    public static TimeSpan RequestTimeout { get; } = TimeSpan.FromSeconds(10);
}
