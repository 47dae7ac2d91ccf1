using System.Net;
using System.Net.Sockets;
using Walrus.Client;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Network;

/// <summary>A scripted native-protocol server on an ephemeral loopback port.</summary>
public sealed class FakeServer : IAsyncDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly List<FakePeer> _peers = [];
    private Task _serving = Task.CompletedTask;

    /// <summary>Binds the port. Connections are refused until the server listens.</summary>
    public FakeServer(bool isListening = true)
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        if (isListening)
        {
            Listen();
        }
    }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    /// <summary>Disables the client's probes, whose connections and timers a script does not expect.</summary>
    public WalrusClientOptions Options => new()
    {
        Host = "127.0.0.1",
        Port = Port,
        ReconnectJitterSeed = 1,
        ConnectTimeout = Wait.Timeout,
        SilenceTimeout = Timeout.InfiniteTimeSpan,
    };

    public void Listen() => _listener.Listen();

    public async Task<FakePeer> AcceptAsync()
    {
        FakePeer peer = new(await _listener.AcceptAsync().Soon());
        lock (_peers)
        {
            _peers.Add(peer);
        }

        return peer;
    }

    /// <summary>Serves text requests on every connection until disposed.</summary>
    public FakeServer Serve(Func<string, string> answer) => Run(peer => peer.ServeAsync(answer));

    /// <summary>Serves every connection. A null response closes the connection, and an empty response sends nothing.</summary>
    public FakeServer ServeBytes(Func<byte[], byte[]?> respond) => Run(peer => peer.ServeBytesAsync(respond));

    private FakeServer Run(Func<FakePeer, Task> serve)
    {
        _serving = Task.Run(async () =>
        {
            while (true)
            {
                FakePeer peer;
                try
                {
                    peer = new FakePeer(await _listener.AcceptAsync());
                }
                catch (Exception disposed) when (disposed is SocketException or ObjectDisposedException)
                {
                    return;
                }

                lock (_peers)
                {
                    _peers.Add(peer);
                }

                _ = Task.Run(() => serve(peer));
            }
        });
        return this;
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _serving.Soon();
        lock (_peers)
        {
            _peers.ForEach(peer => peer.Dispose());
        }
    }
}
