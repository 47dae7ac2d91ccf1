using System.Collections.Concurrent;
using System.Net;
using System.Threading.Channels;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests.Silence;

/// <summary>A fake node. While frozen, it accepts connections and requests, as its kernel would, and responds only later.</summary>
internal sealed class FreezableNode : IAsyncDisposable
{
    private const string Probe = "WHOAMI";

    private readonly FakeServer _server = new() { Greeting = null };
    private readonly Func<string, Task<string>> _respond;
    private readonly Task _accepting;
    private volatile TaskCompletionSource? _frozen;
    private volatile int _frozenConnections;
    private int _accepted;
    private int _closed;
    private int _probes;

    public FreezableNode(Func<string, string> respond)
        : this(request => Task.FromResult(respond(request)))
    {
    }

    public FreezableNode(Func<string, Task<string>> respond)
    {
        _respond = respond;
        _accepting = AcceptAsync();
    }

    public ServerAddress Address => new("127.0.0.1", _server.Port);

    public IPEndPoint Endpoint => new(IPAddress.Loopback, _server.Port);

    /// <summary>The response to a probe, or null to close its connection.</summary>
    public string? ProbeResponse { get; init; } = FakePeer.CurrentGreeting;

    /// <summary>The requests that have arrived, except probes.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    public int Accepted => Volatile.Read(ref _accepted);

    public int Probes => Volatile.Read(ref _probes);

    public int Closed => Volatile.Read(ref _closed);

    /// <summary>Freezes the first <paramref name="connections"/>. The later ones stand for another node behind a load balancer.</summary>
    public void Freeze(int connections = int.MaxValue)
    {
        _frozenConnections = connections;
        _frozen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public void Resume() => _frozen?.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        Resume();
        await _accepting;
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                FakePeer peer = await _server.AcceptAsync();
                _ = ServeAsync(peer, Interlocked.Increment(ref _accepted));
            }
        }
        catch (ChannelClosedException)
        {
            // The test has ended.
        }
    }

    private async Task ServeAsync(FakePeer peer, int number)
    {
        while (await peer.TryReadAsync() is { } request)
        {
            if (request == Probe)
            {
                Interlocked.Increment(ref _probes);
            }
            else
            {
                Requests.Enqueue(request);
            }

            if (_frozen is { } frozen && number <= _frozenConnections)
            {
                await frozen.Task;
            }

            if (request != Probe)
            {
                await peer.AnswerAsync(await _respond(request));
            }
            else if (ProbeResponse is not null)
            {
                await peer.AnswerAsync(ProbeResponse);
            }
            else
            {
                peer.Dispose();
            }
        }

        Interlocked.Increment(ref _closed);
    }
}
