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

    /// <summary>
    /// Target bytes that a reader prefetches. Divided by the size of the largest recent entry, it gives the number of FETCH requests in
    /// flight.
    /// </summary>
    public const int ClientReadAheadBytes = 4 * 1024 * 1024;

    /// <summary>Maximum bytes of records that a client reader requests at once. A reader holds up to two responses in memory.</summary>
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

    /// <summary>
    /// How long a cancelled consumer waits for the response to a request in flight, such as a GET, whose entry would otherwise be lost.
    /// </summary>
    public static readonly TimeSpan ClientLastEntryWait = TimeSpan.FromSeconds(2);

    /// <summary>Maximum timeout or delay in client options. Chosen to stay within the range that .NET timers support.</summary>
    public static readonly TimeSpan ClientWaitMax = TimeSpan.FromDays(24);
}
