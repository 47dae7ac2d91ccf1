using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>Options for <see cref="WalrusProducer"/>. The producer copies them at construction.</summary>
internal sealed class WalrusProducerOptions
{
    /// <summary>Maximum delivery timeout. Must be shorter than the retention of producer state.</summary>
    internal static readonly TimeSpan DeliveryMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The broker addresses between which the producer fails over, at most 64. At least one is required.
    /// Default: 127.0.0.1:8080.
    /// </summary>
    public IReadOnlyList<ServerAddress> Servers { get; set; } = [default];

    /// <summary>
    /// How long the producer retries an entry. At most 10 minutes, because the broker's deduplication state
    /// expires. Default: 2 minutes.
    /// </summary>
    public TimeSpan DeliveryTimeout { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>How long a connection may make no progress before its batches are retried on another node. Default: 4 seconds.</summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(4);

    /// <summary>How long one attempt to connect may take.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>As <see cref="WalrusClientOptions.SilenceTimeout"/>.</summary>
    public TimeSpan SilenceTimeout { get; set; } = WalrusClientOptions.DefaultSilenceTimeout;

    /// <summary>The first pause after a failed attempt; it doubles with each further one.</summary>
    public TimeSpan RetryDelayMin { get; set; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The longest pause between attempts.</summary>
    public TimeSpan RetryDelayMax { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum batch size in bytes. A single entry may exceed it. Default: 256 KiB.</summary>
    /// <remarks>The producer sends smaller batches if the topic's limit requires it.</remarks>
    public int BatchBytes { get; set; } = 256 * 1024;

    /// <summary>As <see cref="WalrusClientOptions.MaxFrameBytes"/>.</summary>
    public int MaxFrameBytes { get; set; } = FrameLimits.BytesMax;

    /// <summary>
    /// If true, the first failed write also fails all later writes to its partition, so the stored entries have no gap. Create a new
    /// producer to continue. Default: false.
    /// </summary>
    public bool StopAtFailure { get; set; }

    /// <summary>Exempts a record that the broker rejects for its own fault from <see cref="StopAtFailure"/>.</summary>
    internal bool SkipsInvalidRecords { get; set; }

    /// <summary>Fails the records of an offline partition at once, for a caller that keeps them elsewhere.</summary>
    internal bool FailsWhileOffline { get; set; }

    /// <summary>As <see cref="WalrusClientOptions.Security"/>.</summary>
    public ClientSecurity Security { get; set; } = ClientSecurity.None;

    /// <summary>The clock for timestamps, timeouts and backoff.</summary>
#pragma warning disable RS0030 // A library's default has to be the machine's clock; tests and simulations set their own.
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>Receives connection events. Null disables logging.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <inheritdoc cref="WalrusClientOptions.Endpoints"/>
    internal ServerEndpoints? Endpoints { get; set; }

    /// <summary>Validates the options and returns a copy.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range; the message names it.</exception>
    internal WalrusProducerOptions Snapshot()
    {
        ArgumentNullException.ThrowIfNull(Servers);
        if (Servers.Count is < 1 or > ServerAddress.ServersMax)
        {
            throw new ArgumentException($"{nameof(Servers)} must have 1 to {ServerAddress.ServersMax} addresses.", nameof(Servers));
        }

        RequireTime(DeliveryTimeout, DeliveryMax, nameof(DeliveryTimeout));
        RequireTime(RetryDelayMin, WalrusClientOptions.WaitMax, nameof(RetryDelayMin));
        RequireTime(RetryDelayMax, WalrusClientOptions.WaitMax, nameof(RetryDelayMax));
        ArgumentOutOfRangeException.ThrowIfLessThan(BatchBytes, 1, nameof(BatchBytes));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(BatchBytes, FrameLimits.DroppedFrameBytesMax, nameof(BatchBytes));
        _ = ClientOptions(Servers[0]).Snapshot();
        WalrusProducerOptions copy = (WalrusProducerOptions)MemberwiseClone();
        copy.Servers = [.. Servers];
        copy.Endpoints ??= new ServerEndpoints(TimeProvider);
        return copy;
    }

    /// <summary>Builds the client options for one server.</summary>
    internal WalrusClientOptions ClientOptions(ServerAddress server) => new()
    {
        Servers = [server],
        AllServers = Servers,
        ProgressExtendsTimeout = true,
        Endpoints = Endpoints,
        SilenceTimeout = SilenceTimeout,
        ConnectTimeout = ConnectTimeout,
        RequestTimeout = RequestTimeout,
        MaxFrameBytes = MaxFrameBytes,
        ReconnectDelayMin = RetryDelayMin,
        ReconnectDelayMax = RetryDelayMax > RetryDelayMin ? RetryDelayMax : RetryDelayMin,
        TimeProvider = TimeProvider,
        LoggerFactory = LoggerFactory,
        Security = Security,
    };

    private static void RequireTime(TimeSpan value, TimeSpan max, string name)
    {
        if (value <= TimeSpan.Zero || value > max)
        {
            throw new ArgumentOutOfRangeException(name, value, $"{name} must be above zero and at most {max}.");
        }
    }
}
