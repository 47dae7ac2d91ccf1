using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Testing;

/// <summary>An in-memory network. It calls an endpoint's listener for each new connection.</summary>
public sealed class MemoryNetwork : IConnectionFactory
{
    private readonly ConcurrentDictionary<EndPoint, ConnectionDelegate> _listeners = new();
    private readonly ConcurrentQueue<MemoryConnection> _made = new();
    private int _attempts;

    /// <summary>Attempts to connect, failed ones included.</summary>
    public int Attempts => Volatile.Read(ref _attempts);

    /// <summary>Called before each connection attempt.</summary>
    public Action<EndPoint>? OnAttempt { get; set; }

    /// <summary>Serves new connections to <paramref name="endPoint"/>. Replaces an earlier listener.</summary>
    public void Listen(EndPoint endPoint, ConnectionDelegate serve) => _listeners[endPoint] = serve;

    /// <summary>Removes the listener. Existing connections stay open.</summary>
    public void Unlisten(EndPoint endPoint) => _listeners.TryRemove(endPoint, out _);

    /// <summary>Resets all existing connections. Those that are created meanwhile stay open.</summary>
    public void CutAll()
    {
        for (int left = _made.Count; left > 0 && _made.TryDequeue(out MemoryConnection? connection); left--)
        {
            connection.Abort();
        }
    }

    /// <inheritdoc/>
    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        int number = Interlocked.Increment(ref _attempts);
        OnAttempt?.Invoke(endpoint);
        if (!_listeners.TryGetValue(endpoint, out ConnectionDelegate? serve))
        {
            return ValueTask.FromException<ConnectionContext>(new SocketException((int)SocketError.ConnectionRefused));
        }

        (MemoryConnection dialled, MemoryConnection accepted) = MemoryConnection.Pair($"memory-{number}");
        _made.Enqueue(dialled);
        _ = Task.Run(() => ServeAsync(serve, accepted), CancellationToken.None);
        return new ValueTask<ConnectionContext>(dialled);
    }

    private static async Task ServeAsync(ConnectionDelegate serve, MemoryConnection connection)
    {
        await serve(connection);
        await connection.DisposeAsync();
    }
}
