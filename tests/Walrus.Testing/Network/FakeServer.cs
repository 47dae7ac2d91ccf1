using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Walrus.Client;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Network;

/// <summary>A scripted native-protocol server on an ephemeral loopback port.</summary>
public sealed class FakeServer : IAsyncDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly List<FakePeer> _peers = [];
    private readonly Channel<FakePeer> _greeted = Channel.CreateUnbounded<FakePeer>();
    private Task _accepting = Task.CompletedTask;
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

    /// <summary>The response to the request with which a client opens each connection. Null leaves that request to the script.</summary>
    public string? Greeting { get; init; } = FakePeer.CurrentGreeting;

    public void Listen()
    {
        _listener.Listen();
        _accepting = Task.Run(AcceptAllAsync);
    }

    /// <exception cref="ChannelClosedException">The server was disposed.</exception>
    public async Task<FakePeer> AcceptAsync() => await _greeted.Reader.ReadAsync().Soon();

    /// <summary>Serves text requests on every connection until disposed.</summary>
    public FakeServer Serve(Func<string, string> answer) => Run(peer => peer.ServeAsync(answer));

    /// <summary>Serves every connection. A null response closes the connection, and an empty response sends nothing.</summary>
    public FakeServer ServeBytes(Func<byte[], byte[]?> respond) => Run(peer => peer.ServeBytesAsync(respond));

    private FakeServer Run(Func<FakePeer, Task> serve)
    {
        _serving = Task.Run(async () =>
        {
            await foreach (FakePeer peer in _greeted.Reader.ReadAllAsync())
            {
                _ = Task.Run(() => serve(peer));
            }
        });
        return this;
    }

    private async Task AcceptAllAsync()
    {
        try
        {
            while (true)
            {
                FakePeer peer = new(await _listener.AcceptAsync());
                lock (_peers)
                {
                    _peers.Add(peer);
                }

                _ = GreetAsync(peer);
            }
        }
        catch (Exception disposed) when (disposed is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private async Task GreetAsync(FakePeer peer)
    {
        if (Greeting is not null)
        {
            await peer.GreetAsync(Greeting);
        }

        _greeted.Writer.TryWrite(peer);
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _accepting.Soon();
        _greeted.Writer.TryComplete();
        await _serving.Soon();
        lock (_peers)
        {
            _peers.ForEach(peer => peer.Dispose());
        }
    }
}
