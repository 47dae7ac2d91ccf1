using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Walrus.EndToEnd.Tests.Kafka.Moving;

/// <summary>A proxy for Kafka connections that can hold one group's FindCoordinator requests.</summary>
internal sealed class CoordinatorGate : IDisposable
{
    private const short FindCoordinator = 10;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly byte[] _group;
    private volatile TaskCompletionSource? _closed;

    public CoordinatorGate(string group)
    {
        _group = Encoding.UTF8.GetBytes(group);
        _listener.Start();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public void Close() => _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Open() => _closed?.TrySetResult();

    public void ForwardTo(IPEndPoint broker) => _ = AcceptAsync(broker);

    public void Dispose()
    {
        Open();
        _listener.Dispose();
    }

    private async Task AcceptAsync(IPEndPoint broker)
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), broker);
        }
    }

    private async Task ForwardAsync(TcpClient accepted, IPEndPoint address)
    {
        using TcpClient client = accepted;
        using TcpClient broker = new();
        await broker.ConnectAsync(address);
        Task responses = broker.GetStream().CopyToAsync(client.GetStream());
        await Task.WhenAny(responses, ForwardRequestsAsync(client.GetStream(), broker.GetStream()));
    }

    private async Task ForwardRequestsAsync(Stream client, Stream broker)
    {
        byte[] length = new byte[sizeof(int)];
        while (await client.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false) == length.Length)
        {
            byte[] request = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await client.ReadExactlyAsync(request);
            if (BinaryPrimitives.ReadInt16BigEndian(request) == FindCoordinator && request.AsSpan().IndexOf(_group) >= 0)
            {
                await (_closed?.Task ?? Task.CompletedTask);
            }

            await broker.WriteAsync((byte[])[.. length, .. request]);
        }
    }
}
