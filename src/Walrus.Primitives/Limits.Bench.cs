namespace Walrus;

/// <content>Limits for <c>walrus-cli bench</c>.</content>
public static partial class Limits
{
    /// <summary>Maximum benchmark connections. Matches the default of <c>--max-connections</c>.</summary>
    public const int BenchConnectionsMax = 10_000;

    /// <summary>Maximum requests in flight per connection.</summary>
    public const int BenchDepthMax = 1_024;

    /// <summary>Maximum requests in flight across all connections.</summary>
    public const int BenchLanesMax = 65_536;

    /// <summary>Maximum topics per benchmark.</summary>
    public const int BenchTopicsMax = 2_000;

    /// <summary>Maximum entries per benchmark operation. Equals the most that one native consumer group request can return.</summary>
    public const int BenchBatchEntriesMax = 1_000;

    /// <summary>Minimum entry size. The first 19 bytes hold the scheduled send time.</summary>
    public const int BenchEntryBytesMin = 20;

    /// <summary>Maximum entry size. Fits the default frame size.</summary>
    public const int BenchEntryBytesMax = 1_000_000;

    /// <summary>Maximum target rate in operations per second.</summary>
    public const int BenchRateMax = 10_000_000;

    /// <summary>Maximum entries preloaded for a consumer benchmark.</summary>
    public const int BenchEntriesMax = 100_000_000;

    /// <summary>Number of time intervals into which a benchmark run is divided for its plot.</summary>
    public const int BenchIntervals = 120;

    /// <summary>Highest latency that the histogram resolves.</summary>
    public static readonly TimeSpan BenchLatencyMax = TimeSpan.FromMinutes(2);

    /// <summary>How long to wait for outstanding responses after a run. Later responses count as missing.</summary>
    public static readonly TimeSpan BenchDrainMax = TimeSpan.FromSeconds(10);

    /// <summary>Maximum benchmark duration.</summary>
    public static readonly TimeSpan BenchDurationMax = TimeSpan.FromHours(12);

    /// <summary>Backoff after an error or an empty read.</summary>
    public static readonly TimeSpan BenchPause = TimeSpan.FromMilliseconds(5);

    /// <summary>Sampling interval for node resource usage.</summary>
    public static readonly TimeSpan BenchNodeInterval = TimeSpan.FromSeconds(1);
}
