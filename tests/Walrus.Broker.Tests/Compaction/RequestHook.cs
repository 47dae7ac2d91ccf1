using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Walrus.Broker.Tests.Compaction;

/// <summary>A proxy that runs an action before it forwards the first request that contains a text.</summary>
internal sealed class RequestHook : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    public RequestHook(string broker, string text, Func<Task> action)
    {
        _listener.Start();
        _accepting = AcceptAsync(IPEndPoint.Parse(broker), Encoding.ASCII.GetBytes(text), new Lazy<Task>(action));
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(IPEndPoint broker, byte[] text, Lazy<Task> action)
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(_stop.Token), broker, text, action);
        }
    }

    private static async Task ForwardAsync(TcpClient accepted, IPEndPoint broker, byte[] text, Lazy<Task> action)
    {
        using TcpClient client = accepted;
        using TcpClient server = new();
        await server.ConnectAsync(broker);
        _ = server.GetStream().CopyToAsync(client.GetStream());
        byte[] buffer = new byte[65_536];
        while (await client.GetStream().ReadAsync(buffer) is > 0 and var count)
        {
            await (buffer.AsSpan(0, count).IndexOf(text) >= 0 ? action.Value : Task.CompletedTask);
            await server.GetStream().WriteAsync(buffer.AsMemory(0, count));
        }
    }
}
