using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>How a <see cref="WalrusClient"/> reaches its broker. Read once, when the client is made; later changes do nothing.</summary>
public sealed class WalrusClientOptions
{
    private string _host = default(ServerAddress).Host;
    private int _port = default(ServerAddress).Port;
    private IReadOnlyList<ServerAddress> _servers = [];

    /// <summary>A name or address; 127.0.0.1 unless set. Setting it makes that server the only one.</summary>
    public string Host
    {
        get => _servers.Count > 0 ? _servers[0].Host : _host;
        set => (_host, _port, _servers) = (value, Port, []);
    }

    /// <summary>1 to 65535; 8080 unless set. Setting it makes that server the only one.</summary>
    public int Port
    {
        get => _servers.Count > 0 ? _servers[0].Port : _port;
        set => (_host, _port, _servers) = (Host, value, []);
    }

    /// <summary>
    /// Nodes of the cluster, up to <see cref="Limits.ClientServersMax"/>: any of them does everything. The client is connected to one, and goes to the next by
    /// itself when that one cannot be reached, dies or refuses the connection.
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
    /// The servers as <c>host:port</c>, with commas between them, IPv6 in brackets: <c>node1:8080,node2:8080</c>. With <c>walrus://</c> before them it may say
    /// the rest, too: <c>walrus://user:secret@node1:8080,node2:8080?tls=true&amp;ca=ca.crt</c> sets <see cref="Security"/>. Reading it gives the servers only.
    /// </summary>
    /// <exception cref="FormatException">It is no such list; the message says what is wrong with it.</exception>
    public string Address
    {
        get => string.Join(',', Servers);
        set => (_servers, Security) = ConnectionText.TryRead(value, Security, out IReadOnlyList<ServerAddress> servers, out ClientSecurity security, out string? error)
            ? (servers, security)
            : throw new FormatException(error);
    }

    /// <summary>How long one attempt to connect may take, looking up the host's name included.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a request waits in all: for a connection, for its turn, and for its answer. For a batch, how long it goes without progress.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The pause after the first failed attempt to connect; it doubles with each further one.</summary>
    public TimeSpan ReconnectDelayMin { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest pause between attempts to connect.</summary>
    public TimeSpan ReconnectDelayMax { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Seeds the jitter that keeps many clients from reconnecting in step (each pause is shortened by up to a half). Null takes the clock's
    /// timestamp.
    /// </summary>
    public int? ReconnectJitterSeed { get; set; }

    /// <summary>Requests sent and not yet answered, at most; further ones wait for their turn.</summary>
    public int MaxInFlight { get; set; } = Limits.ClientInFlightRequestsDefault;

    /// <summary>
    /// The longest request sent, in bytes of the frame's body; a longer one is refused before it is sent. The broker has a limit of its
    /// own (<c>--max-frame-bytes</c>, 1 MiB unless set there).
    /// </summary>
    public int MaxFrameBytes { get; set; } = Limits.FrameBytesMax;

    /// <summary>The login, and TLS; neither unless set.</summary>
    public ClientSecurity Security { get; set; } = ClientSecurity.None;

    /// <summary>The clock of all timeouts and pauses.</summary>
#pragma warning disable RS0030 // A library's default has to be the machine's clock; tests and simulations set their own.
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>Where the client logs connections made, failed and lost; null for nowhere.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>A copy that later changes do not reach, checked.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range; the message names it.</exception>
    internal WalrusClientOptions Snapshot()
    {
        if (Servers.Count > Limits.ClientServersMax)
        {
            throw new ArgumentException($"{nameof(Servers)} must have 1 to {Limits.ClientServersMax} addresses.", nameof(Servers));
        }

        RequirePositive(ConnectTimeout, nameof(ConnectTimeout));
        RequirePositive(RequestTimeout, nameof(RequestTimeout));
        RequirePositive(ReconnectDelayMin, nameof(ReconnectDelayMin));
        RequirePositive(ReconnectDelayMax, nameof(ReconnectDelayMax));
        if (ReconnectDelayMax < ReconnectDelayMin)
        {
            throw new ArgumentException($"{nameof(ReconnectDelayMax)} is below {nameof(ReconnectDelayMin)}.", nameof(ReconnectDelayMax));
        }

        RequireRange(MaxInFlight, Limits.ClientInFlightRequestsMax, nameof(MaxInFlight));
        RequireRange(MaxFrameBytes, Limits.DroppedFrameBytesMax, nameof(MaxFrameBytes));
        ArgumentNullException.ThrowIfNull(TimeProvider);
        ArgumentNullException.ThrowIfNull(Security);
        return (WalrusClientOptions)MemberwiseClone();
    }

    private static void RequirePositive(TimeSpan value, string name)
    {
        if (value <= TimeSpan.Zero || value > Limits.ClientWaitMax)
        {
            throw new ArgumentOutOfRangeException(name, value, $"{name} must be above zero and at most {Limits.ClientWaitMax}.");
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
