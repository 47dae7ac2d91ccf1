using System.Net;
using System.Net.Sockets;

namespace Walrus.Testing;

/// <summary>
/// A TCP proxy for tests of network faults. Each direction forwards, holds or drops bytes. Holding acts like a network partition, after
/// which the bytes still arrive. Dropping removes bytes from the stream, which no real network does, and which every peer must detect.
/// Connections can have separate <see cref="ProxyRoad"/>s.
/// </summary>
public sealed class FaultyProxy : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Socket _listener;
    private readonly IPEndPoint _target;
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<(Socket Client, Socket Server)> _pairs = [];
    private readonly List<Task> _running = [];
    private readonly ProxyRoad _road = new();
    private readonly int _introductionBytes;
    private readonly Func<ReadOnlyMemory<byte>, ProxyRoad>? _choose;

    /// <summary>Listens on a free loopback port, and forwards to <paramref name="target"/>.</summary>
    public FaultyProxy(IPEndPoint target)
        : this(new IPEndPoint(IPAddress.Loopback, 0), target)
    {
    }

    /// <summary>Listens on <paramref name="listen"/>, and forwards to <paramref name="target"/>.</summary>
    /// <param name="listen">Port 0 selects a free port.</param>
    /// <param name="target">The server, which need not be listening yet.</param>
    /// <param name="introductionBytes">The number of a client's bytes that are read before <paramref name="choose"/> is called.</param>
    /// <param name="choose">
    /// Selects a connection's faults by those bytes. If it is null, <see cref="Set"/> applies to all connections.
    /// </param>
    public FaultyProxy(
        IPEndPoint listen, IPEndPoint target, int introductionBytes = 0, Func<ReadOnlyMemory<byte>, ProxyRoad>? choose = null)
    {
        _target = target;
        _introductionBytes = introductionBytes;
        _choose = choose;
        _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _listener.Bind(listen);
        _listener.Listen();
        EndPoint = (IPEndPoint)_listener.LocalEndPoint!;
        _running.Add(AcceptAsync());
    }

    /// <summary>The address that clients use instead of the target's.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>The delay in each direction. It does not limit the throughput, so the bytes in flight are kept in memory.</summary>
    public TimeSpan Latency { get; set; }

    /// <summary>Changes each block of bytes that a client sends, in place.</summary>
    public Action<Span<byte>>? Rewrite { get; set; }

    /// <summary>The number of open connections.</summary>
    public int Connections
    {
        get
        {
            lock (_gate)
            {
                return _pairs.Count;
            }
        }
    }

    /// <summary>Sets the fault of each direction. The proxy still accepts new connections.</summary>
    public void Set(ProxyFault toTarget, ProxyFault fromTarget) => _road.Set(toTarget, fromTarget);

    /// <summary>Forwards all bytes again.</summary>
    public void Heal() => Set(ProxyFault.None, ProxyFault.None);

    /// <summary>Resets all connections. New connections succeed.</summary>
    public void Cut()
    {
        (Socket Client, Socket Server)[] pairs;
        lock (_gate)
        {
            pairs = [.. _pairs];
        }

        foreach ((Socket client, Socket server) in pairs)
        {
            Reset(client);
            Reset(server);
        }
    }

    /// <summary>Resets all connections and stops listening.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _listener.Dispose();
        Cut();
        Task[] running;
        lock (_gate)
        {
            running = [.. _running];
        }

        await Task.WhenAll(running);
        _stopping.Dispose();
    }

    private static void Reset(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // The socket is already closed.
        }

        socket.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                Socket client = await _listener.AcceptAsync(_stopping.Token);
                lock (_gate)
                {
                    _running.RemoveAll(task => task.IsCompleted);
                    _running.Add(ServeAsync(client));
                }
            }
            catch (Exception stopped) when (stopped is OperationCanceledException or SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task ServeAsync(Socket client)
    {
        await Task.Yield();
        Socket server = new(_target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            client.NoDelay = true;
            server.NoDelay = true;
            ReadOnlyMemory<byte> introduction = await IntroductionAsync(client);
            ProxyRoad road = _choose?.Invoke(introduction) ?? _road;
            await server.ConnectAsync(_target, _stopping.Token);
            lock (_gate)
            {
                _pairs.Add((client, server));
            }

            await Task.WhenAll(CopyAsync(client, server, road, introduction), CopyAsync(server, client, road, null));
        }
        catch (Exception broken) when (broken is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The target is down, or one side has closed. Both sides are reset below.
        }
        finally
        {
            lock (_gate)
            {
                _pairs.Remove((client, server));
            }

            Reset(client);
            Reset(server);
        }
    }

    private async Task<ReadOnlyMemory<byte>> IntroductionAsync(Socket client)
    {
        byte[] bytes = new byte[_introductionBytes];
        for (int read = 0; read < bytes.Length;)
        {
            int more = await client.ReceiveAsync(bytes.AsMemory(read), _stopping.Token);
            read += more > 0 ? more : throw new SocketException((int)SocketError.ConnectionReset);
        }

        return bytes;
    }

    private async Task SendAsync(Socket to, ReadOnlyMemory<byte> bytes, TimeSpan latency, Task previous)
    {
        await Task.Delay(latency, _stopping.Token);
        await previous;
        for (int sent = 0; sent < bytes.Length;)
        {
            sent += await to.SendAsync(bytes[sent..], _stopping.Token);
        }
    }

    /// <summary>Copies one direction. Only the direction to the target has an introduction, which is sent first.</summary>
    private async Task CopyAsync(Socket from, Socket to, ProxyRoad road, ReadOnlyMemory<byte>? introduction)
    {
        byte[] buffer = new byte[64 * 1024];
        bool toTarget = introduction is not null;
        try
        {
            ReadOnlyMemory<byte> bytes = introduction ?? default;
            Task sent = Task.CompletedTask;
            do
            {
                if (await road.PassesAsync(toTarget, _stopping.Token))
                {
                    TimeSpan latency = Latency;
                    sent = SendAsync(to, latency > TimeSpan.Zero ? bytes.ToArray() : bytes, latency, sent);
                    if (latency == TimeSpan.Zero)
                    {
                        await sent;
                    }
                }

                bytes = buffer.AsMemory(0, await from.ReceiveAsync(buffer, _stopping.Token));
                if (toTarget)
                {
                    Rewrite?.Invoke(buffer.AsSpan(0, bytes.Length));
                }
            }
            while (!bytes.IsEmpty);

            await sent;
            await road.PassesAsync(toTarget, _stopping.Token); // The end of a stream is held, too.
            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception broken) when (broken is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            Reset(from);
            Reset(to);
        }
    }
}
