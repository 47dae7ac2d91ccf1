using Microsoft.Extensions.Logging;
using Walrus.Security;

namespace Walrus.Cluster;

/// <summary>
/// A memory limit for each kind of state, so that one kind cannot displace another. Most are shares of <c>--state-memory-bytes</c>.
/// </summary>
internal sealed class StateBudgets(long bytes, ILogger log)
{
    /// <summary>
    /// Maximum unacknowledged entries across all consumer groups that one node coordinates. Tracking them takes about 100 MB.
    /// </summary>
    public const int GroupsInFlightMax = 1_000_000;

    /// <summary>A user or grant counts with its largest possible size, so that the limit on their number is a limit in bytes.</summary>
    public const long AccessEntryBytes = 1_800;

    /// <summary>The heap use of one unacknowledged record of a native group.</summary>
    public const long DeliveryBytes = 100;

    /// <summary>Half of the heap limit, which the runtime derives from the container's limit.</summary>
    public static long DefaultBytes => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;

    public StateBudget KafkaGroups { get; } = new("kafka_groups", bytes * 30 / 100, log);

    public StateBudget Topics { get; } = new("topics", bytes * 30 / 100, log);

    public StateBudget Producers { get; } = new("producers", bytes * 20 / 100, log);

    public StateBudget Transactions { get; } = new("transactions", bytes * 15 / 100, log);

    public StateBudget NativeGroups { get; } = new("native_groups", bytes * 5 / 100, log);

    public StateBudget Schedules { get; } = new("schedules", bytes * 20 / 100, log);

    public FetchSessionBudget FetchSessions { get; } =
        new(new("fetch_sessions", bytes / 6, log) { Remedy = "Consumers send full Fetch requests instead; raise --state-memory-bytes" });

    public StateBudget NativeDeliveries { get; } =
        new("native_deliveries", GroupsInFlightMax * DeliveryBytes, log) { Remedy = "Acknowledge the received records" };

    public StateBudget Users { get; } = new("users", AccessTable.UsersMax * AccessEntryBytes, log) { Remedy = "Delete unused users" };

    public StateBudget Grants { get; } = new("grants", AccessTable.GrantsMax * AccessEntryBytes, log) { Remedy = "Delete unused grants" };

    /// <summary>The number of segments in the cluster's <see cref="SegmentAllowance"/>.</summary>
    public long Segments => Math.Min(SegmentAllowance.SegmentsMax, Topics.Limit / 2 / TopicMemory.SegmentBytes);
}
