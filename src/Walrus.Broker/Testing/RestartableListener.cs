using System.Net;
using System.Net.Sockets;

namespace Walrus.Broker;

/// <summary>
/// The port for clients of a node that may die: it stays taken over all lives of the node. Bytes pass on to the present one; while there is none, connections
/// are reset. Thread-safe.
/// </summary>
internal sealed class RestartableListener : IAsyncDisposable
{
    private const int CopyBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly HashSet<Socket> _open = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private TaskCompletionSource _passing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IPEndPoint? _node;

    /// <summary>Takes a free port.</summary>
    public RestartableListener()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        EndPoint = (IPEndPoint)_listener.LocalEndPoint!;
        _passing.SetResult();
        _accepting = AcceptAsync();
    }

    /// <summary>Where clients connect.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>The node lives, and listens there.</summary>
    public void Open(IPEndPoint node)
    {
        lock (_gate)
        {
            _node = node;
        }
    }

    /// <summary>The node is dead: what it says from now on reaches no client.</summary>
    public void Close()
    {
        Socket[] open;
        lock (_gate)
        {
            _node = null;
            open = [.. _open];
            _open.Clear();
        }

        Array.ForEach(open, Reset);
        Resume();
    }

    /// <summary>Nothing passes until <see cref="Resume"/>, and nothing is lost.</summary>
    public void Hold()
    {
        lock (_gate)
        {
            _passing = _passing.Task.IsCompleted ? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously) : _passing;
        }
    }

    /// <summary>What was held passes on.</summary>
    public void Resume()
    {
        lock (_gate)
        {
            _ = _passing.TrySetResult();
        }
    }

    /// <summary>Ends all connections, and gives the port back.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        Close();
        await _accepting;
        _stop.Dispose();
    }

    private static void Reset(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // It has been closed already.
        }

        socket.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                Socket client = await _listener.AcceptAsync(_stop.Token);
                _ = ServeAsync(client);
            }
        }
        catch (Exception stopped) when (stopped is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The port is given back.
        }
    }

    private async Task ServeAsync(Socket client)
    {
        Socket server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            client.NoDelay = true;
            await PassAsync();
            if (Enter(client, server) is { } node)
            {
                await server.ConnectAsync(node, _stop.Token);
                await Task.WhenAll(CopyAsync(client, server), CopyAsync(server, client));
            }
        }
        catch (Exception broken) when (broken is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // One side went away: so does the other.
        }
        finally
        {
            lock (_gate)
            {
                _ = _open.Remove(client);
                _ = _open.Remove(server);
            }

            Reset(client);
            Reset(server);
        }
    }

    private IPEndPoint? Enter(Socket client, Socket server)
    {
        lock (_gate)
        {
            if (_node is not null)
            {
                _ = _open.Add(client);
                _ = _open.Add(server);
            }

            return _node;
        }
    }

    private Task PassAsync()
    {
        lock (_gate)
        {
            return _passing.Task.WaitAsync(_stop.Token);
        }
    }

    private async Task CopyAsync(Socket from, Socket to)
    {
        byte[] buffer = new byte[CopyBytes];
        try
        {
            while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and int read)
            {
                await PassAsync();
                for (int sent = 0; sent < read;)
                {
                    sent += await to.SendAsync(buffer.AsMemory(sent, read - sent), _stop.Token);
                }
            }

            await PassAsync();
            to.Shutdown(SocketShutdown.Send);
        }
        catch
        {
            Reset(from); // The other direction would wait for ever.
            Reset(to);
            throw;
        }
    }
}
