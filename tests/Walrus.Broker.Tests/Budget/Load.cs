using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Budget;

internal enum Wire
{
    Kafka,
    Native,
    Http,
}

/// <summary>
/// One request, sent on many connections. No client reads until the node has stopped making progress, so the node holds as many requests
/// and responses as it will ever accept.
/// </summary>
/// <param name="Name">Identifies the load in the report.</param>
/// <param name="Wire">The protocol.</param>
/// <param name="Connections">The number of clients.</param>
/// <param name="Prepare">Builds the requests, and returns a function from a client's number to its bytes.</param>
internal sealed record Load(string Name, Wire Wire, int Connections, Func<Func<int, byte[]>> Prepare)
{
    private static readonly TimeSpan StallTime = TimeSpan.FromMilliseconds(400);

    /// <summary>A load whose clients all send the same bytes.</summary>
    public static Load Of(string name, Wire wire, int connections, Func<byte[]> request)
    {
        Lazy<byte[]> encoded = new(request); // Encoding takes seconds, and a load runs twice.
        return new Load(name, wire, connections, () =>
        {
            byte[] bytes = encoded.Value;
            return _ => bytes;
        });
    }

    /// <summary>Returns the number of clients that got a response. The node may disconnect the others.</summary>
    /// <exception cref="OperationCanceledException">The node has neither answered nor disconnected a client.</exception>
    public async Task<int> RunAsync(IPEndPoint address)
    {
        Func<int, byte[]> requestOf = Prepare();
        using CancellationTokenSource timeout = new(Wait.LongTimeout);
        List<TcpClient> clients = [];
        try
        {
            while (clients.Count < Connections)
            {
                clients.Add(new TcpClient { ReceiveBufferSize = 64 * 1024 });
                await clients[^1].ConnectAsync(address, timeout.Token);
            }

            Task[] sends =
                [.. clients.Select((client, number) => client.GetStream().WriteAsync(requestOf(number), timeout.Token).AsTask())];
            await WaitForStallAsync(() => sends.Count(static send => send.IsCompleted) + clients.Count(HasResponse));
            bool[] answered = await Task.WhenAll(clients.Select((client, number) => ReceiveAsync(client, sends[number], timeout.Token)));
            return answered.Count(static isAnswered => isAnswered);
        }
        finally
        {
            clients.ForEach(static client => client.Dispose());
        }
    }

    private static bool HasResponse(TcpClient client) => client.Client.Poll(0, SelectMode.SelectRead);

    /// <summary>The pause is part of the load: it is how long the clients are slow.</summary>
    private async Task WaitForStallAsync(Func<int> progress)
    {
        using PeriodicTimer timer = new(StallTime);
        int before = -1;
        while (progress() is var now && now != before && now < 2 * Connections)
        {
            before = now;
            await timer.WaitForNextTickAsync();
        }
    }

    private async Task<bool> ReceiveAsync(TcpClient client, Task send, CancellationToken token)
    {
        try
        {
            await send;
            NetworkStream stream = client.GetStream();
            byte[] buffer = new byte[64 * 1024];
            await stream.ReadExactlyAsync(buffer.AsMemory(0, sizeof(int)), token);
            long left = Wire switch
            {
                Wire.Kafka => BinaryPrimitives.ReadInt32BigEndian(buffer),
                Wire.Native => BinaryPrimitives.ReadInt32LittleEndian(buffer),
                _ => 1024 * 1024, // The response ends with its connection, or never if it is a live page.
            };
            while (left > 0 && await stream.ReadAsync(buffer, token) is > 0 and var read)
            {
                left -= read;
            }

            return left <= 0 || Wire == Wire.Http;
        }
        catch (Exception closed) when (closed is IOException or InvalidOperationException)
        {
            return false;
        }
        finally
        {
            client.Dispose();
        }
    }
}
