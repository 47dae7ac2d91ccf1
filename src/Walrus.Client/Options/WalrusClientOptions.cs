using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>Options for <see cref="WalrusClient"/>. The client copies them at construction.</summary>
public sealed class WalrusClientOptions
{
    /// <summary>Default limit on a client's requests in flight.</summary>
    internal const int InFlightRequestsDefault = 1_024;

    /// <summary>Highest configurable limit on a client's requests in flight.</summary>
    internal const int InFlightRequestsMax = 65_536;

    /// <summary>
    /// How long a cancelled consumer waits for the response to a request in flight, such as a GET, whose entry would otherwise be lost.
    /// </summary>
    internal static readonly TimeSpan LastEntryWait = TimeSpan.FromSeconds(2);

    /// <summary>Maximum timeout or delay in client options. Chosen to stay within the range that .NET timers support.</summary>
    internal static readonly TimeSpan WaitMax = TimeSpan.FromDays(24);

    internal static readonly TimeSpan DefaultSilenceTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan SilenceTimeoutMin = TimeSpan.FromSeconds(1);

    private string _host = default(ServerAddress).Host;
    private int _port = default(ServerAddress).Port;
    private IReadOnlyList<ServerAddress> _servers = [];

    /// <summary>
    /// The broker's host name or IP address. Default: 127.0.0.1. Setting it replaces <see cref="Servers"/> with this one broker.
    /// </summary>
    public string Host
    {
        get => _servers.Count > 0 ? _servers[0].Host : _host;
        set => (_host, _port, _servers) = (value, Port, []);
    }

    /// <summary>
    /// The broker's port, from 1 to 65535. Default: 8080. Setting it replaces <see cref="Servers"/> with this one broker.
    /// </summary>
    public int Port
    {
        get => _servers.Count > 0 ? _servers[0].Port : _port;
        set => (_host, _port, _servers) = (Host, value, []);
    }

    /// <summary>
    /// The broker addresses, at most 64. Any broker serves any request. The client connects to one and
    /// fails over to the next if the connection is lost, or if the broker responds that the cluster is unavailable.
    /// </summary>
    public IReadOnlyList<ServerAddress> Servers
    {
        get => _servers.Count > 0 ? _servers : [new ServerAddress(_host, _port)];
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            _servers = [.. value];
        }
    }

    /// <summary>
    /// Comma-separated <c>host:port</c> pairs, or a connection string such as
    /// <c>walrus://user:secret@node1:8080?tls=true&amp;ca=ca.crt</c>, which also sets <see cref="Security"/>. The getter returns only the
    /// servers.
    /// </summary>
    /// <exception cref="FormatException">The value is invalid.</exception>
    public string Address
    {
        get => string.Join(',', Servers);
        set => (_servers, Security) = ConnectionStringParser.TryRead(
            value, Security, out IReadOnlyList<ServerAddress> servers, out ClientSecurity security, out string? error)
            ? (servers, security)
            : throw new FormatException(error);
    }

    /// <summary>The timeout of one connection attempt, including DNS resolution. Default: 5 seconds.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The total timeout of a request, including connecting and queueing. For a batch, the maximum time without progress. Default: 30
    /// seconds.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How soon the client leaves a node that has stopped responding, if another node responds. A slow request does not count, because the
    /// client probes the node on a second connection. At least 1 second, or <see cref="Timeout.InfiniteTimeSpan"/> to disable the probes.
    /// Default: 5 seconds.
    /// </summary>
    public TimeSpan SilenceTimeout { get; set; } = DefaultSilenceTimeout;

    /// <summary>The initial reconnect backoff, which doubles after each failure. Default: 50 ms.</summary>
    public TimeSpan ReconnectDelayMin { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum reconnect backoff. Default: 5 seconds.</summary>
    public TimeSpan ReconnectDelayMax { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The seed of the reconnect jitter, or null to seed it from the clock. Jitter shortens each backoff by up to half, so that many
    /// clients do not reconnect at the same time.
    /// </summary>
    public int? ReconnectJitterSeed { get; set; }

    /// <summary>The maximum number of requests in flight. Further requests are queued.</summary>
    public int MaxInFlight { get; set; } = InFlightRequestsDefault;

    /// <summary>
    /// The maximum request body size in bytes, checked before sending. The broker has its own limit (<c>--max-frame-bytes</c>).
    /// </summary>
    public int MaxFrameBytes { get; set; } = FrameLimits.BytesMax;

    /// <summary>Authentication and TLS settings. Both are off by default.</summary>
    public ClientSecurity Security { get; set; } = ClientSecurity.None;

    /// <summary>The clock for timestamps, timeouts and backoff.</summary>
#pragma warning disable RS0030 // A library's default has to be the machine's clock; tests and simulations set their own.
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>Receives connection events. Null disables logging.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Never null in a snapshot. Clients that are created from one snapshot share it.</summary>
    internal ServerEndpoints? Endpoints { get; set; }

    /// <summary>All servers of a producer, which has a client for each. Null if <see cref="Servers"/> is complete.</summary>
    internal IReadOnlyList<ServerAddress>? AllServers { get; init; }

    /// <summary>
    /// Counts the request timeout from the connection's last progress. A producer would otherwise resend a large batch on a slow link
    /// again and again.
    /// </summary>
    internal bool ProgressExtendsTimeout { get; init; }

    /// <summary>Validates the options and returns a copy.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range; the message names it.</exception>
    internal WalrusClientOptions Snapshot()
    {
        if (Servers.Count > ServerAddress.ServersMax)
        {
            throw new ArgumentException($"{nameof(Servers)} must have 1 to {ServerAddress.ServersMax} addresses.", nameof(Servers));
        }

        RequirePositive(ConnectTimeout, nameof(ConnectTimeout));
        RequirePositive(RequestTimeout, nameof(RequestTimeout));
        RequirePositive(ReconnectDelayMin, nameof(ReconnectDelayMin));
        RequirePositive(ReconnectDelayMax, nameof(ReconnectDelayMax));
        if (ReconnectDelayMax < ReconnectDelayMin)
        {
            throw new ArgumentException(
                $"{nameof(ReconnectDelayMax)} must not be less than {nameof(ReconnectDelayMin)}.", nameof(ReconnectDelayMax));
        }

        if (SilenceTimeout != Timeout.InfiniteTimeSpan && (SilenceTimeout < SilenceTimeoutMin || SilenceTimeout > WaitMax))
        {
            throw new ArgumentOutOfRangeException(
                nameof(SilenceTimeout),
                SilenceTimeout,
                $"{nameof(SilenceTimeout)} must be from {SilenceTimeoutMin} to {WaitMax}, or infinite.");
        }

        RequireRange(MaxInFlight, InFlightRequestsMax, nameof(MaxInFlight));
        RequireRange(MaxFrameBytes, FrameLimits.DroppedFrameBytesMax, nameof(MaxFrameBytes));
        ArgumentNullException.ThrowIfNull(TimeProvider);
        ArgumentNullException.ThrowIfNull(Security);
        WalrusClientOptions copy = (WalrusClientOptions)MemberwiseClone();
        copy.Endpoints ??= new ServerEndpoints(TimeProvider);
        return copy;
    }

    private static void RequirePositive(TimeSpan value, string name)
    {
        if (value <= TimeSpan.Zero || value > WaitMax)
        {
            throw new ArgumentOutOfRangeException(name, value, $"{name} must be above zero and at most {WaitMax}.");
        }
    }

    private static void RequireRange(int value, int max, string name)
    {
        if (value < 1 || value > max)
        {
            throw new ArgumentOutOfRangeException(name, value, $"{name} must be from 1 to {max}.");
        }
    }
}
