namespace Walrus;

/// <content>Walrus.Client: pipelining, prefetching and buffers.</content>
public static partial class Limits
{
    /// <summary>Default limit on a client's requests in flight.</summary>
    public const int ClientInFlightRequestsDefault = 1_024;

    /// <summary>Highest configurable limit on a client's requests in flight.</summary>
    public const int ClientInFlightRequestsMax = 65_536;

    /// <summary>Default number of entries that a reader prefetches.</summary>
    public const int ClientReadAheadEntriesDefault = 256;

    /// <summary>Maximum number of entries that a reader prefetches.</summary>
    public const int ClientReadAheadEntriesMax = 4_096;

    /// <summary>Target prefetch size, estimated from the largest recent entry.</summary>
    public const int ClientReadAheadBytes = 4 * 1024 * 1024;

    /// <summary>Maximum fetch size. A reader holds two fetched blocks.</summary>
    public const int ClientReadBlockBytesMax = 1024 * 1024;

    /// <summary>Target size of a socket write.</summary>
    public const int ClientWriteBytesTarget = 256 * 1024;

    /// <summary>Initial receive buffer size. Grows for large responses.</summary>
    public const int ClientReceiveBytes = 128 * 1024;

    /// <summary>Idle request objects that a client keeps for reuse.</summary>
    public const int ClientPooledRequestsMax = 1_024;

    /// <summary>TCP keep-alive idle time. Shorter than the four-minute idle timeout of some load balancers.</summary>
    public static readonly TimeSpan ClientProbeAfter = TimeSpan.FromMinutes(1);

    /// <summary>Interval between TCP keep-alive probes.</summary>
    public static readonly TimeSpan ClientProbeEvery = TimeSpan.FromSeconds(10);

    /// <summary>How long a stopping consumer waits for a GET in flight.</summary>
    public static readonly TimeSpan ClientLastEntryWait = TimeSpan.FromSeconds(2);

    /// <summary>Maximum timeout or delay in client options. Within the range of .NET timers.</summary>
    public static readonly TimeSpan ClientWaitMax = TimeSpan.FromDays(24);
}
