using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Walrus.Client;

namespace Walrus.Broker.Tests;

/// <summary>
/// Stands before a broker for one connection, and changes the beginning of one request: so the broker gives the answer of a node that is
/// behind.
/// </summary>
internal sealed class MisleadingProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _running;

    public MisleadingProxy(string broker, string beginning, string instead)
    {
        _listener.Start();
        _running = RunAsync(ServerAddress.Parse(broker), Encoding.UTF8.GetBytes(beginning), Encoding.UTF8.GetBytes(instead));
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    public bool HasMisled { get; private set; }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        try
        {
            await _running;
        }
        catch (IOException)
        {
            // The client resets its connection when it ends.
        }
    }

    private async Task RunAsync(ServerAddress address, byte[] beginning, byte[] instead)
    {
        using TcpClient client = await _listener.AcceptTcpClientAsync();
        using TcpClient broker = new(address.Host, address.Port);
        (NetworkStream near, NetworkStream far) = (client.GetStream(), broker.GetStream());
        Task answers = far.CopyToAsync(near);
        byte[] length = new byte[sizeof(int)];
        while (await near.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false) == length.Length)
        {
            byte[] request = new byte[BinaryPrimitives.ReadInt32LittleEndian(length)];
            await near.ReadExactlyAsync(request);
            if (!HasMisled && request.AsSpan().StartsWith(beginning))
            {
                HasMisled = true;
                request = [.. instead, .. request[beginning.Length..]];
                BinaryPrimitives.WriteInt32LittleEndian(length, request.Length);
            }

            await far.WriteAsync((byte[])[.. length, .. request]);
        }

        broker.Client.Shutdown(SocketShutdown.Send);
        await answers;
    }
}
