using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers.Tests.Transport;

public sealed class ConnectionStreamTests : IAsyncDisposable
{
    private static readonly bool HasPoller = OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Architecture.X64;

    private readonly List<IAsyncDisposable> _opened = [];
    private readonly SocketListener _listener = Listen();

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_opened.Append(_listener).Select(static one => one.DisposeAsync().AsTask()));

    /// <summary>The next message follows only after this one is read, so a read that waits for too many bytes hangs.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Read_ExpectingTheRestOfAMessage_ReturnsEveryByte(bool isEncrypted)
    {
        (SocketConnection server, SocketConnection client) = await ConnectAsync(isEncrypted);
        Random random = new(5);
        for (int round = 0; round < 500; round++)
        {
            byte[] sent = new byte[random.Next(1, 1 << random.Next(1, 20))];
            random.NextBytes(sent);
            Task<byte[]> reading = ReadMessageAsync(server.Stream, sent.Length);

            for (int from = 0; from < sent.Length;)
            {
                int count = random.Next(1, sent.Length - from + 1);
                await client.Stream.WriteAsync(sent.AsMemory(from, count));
                from += count;
            }

            (await reading.Soon()).SequenceEqual(sent).ShouldBeTrue($"round {round}");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ReadAvailable_WhileAReadExpectsMore_ReturnsTheBytesThatHaveArrived(bool isEncrypted)
    {
        const int Expected = 10_000;
        (SocketConnection server, SocketConnection client) = await ConnectAsync(isEncrypted);
        Task<int> reading = server.Stream.ReadAsync(new byte[Expected], Expected, default).AsTask();
        if (HasPoller)
        {
            server.Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReceiveLowWater).ShouldBe(Expected);
        }

        await client.Stream.WriteAsync(new byte[10]);
        await Wait.UntilAsync(() =>
        {
            server.Stream.ReadAvailable();
            return reading.IsCompleted;
        });

        (await reading).ShouldBe(10);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Read_ExpectingMoreThanTheClientSendsBeforeItCloses_SeesTheBytesAndTheEnd(bool isEncrypted)
    {
        (SocketConnection server, SocketConnection client) = await ConnectAsync(isEncrypted);
        Task<byte[]> reading = ReadMessageAsync(server.Stream, 50_000);

        await client.Stream.WriteAsync(new byte[10]);
        client.Socket.Shutdown(SocketShutdown.Send);

        (await reading.Soon()).Length.ShouldBe(10);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Peek_BeforeThePipesStart_ConsumesNothing(bool isEncrypted)
    {
        (SocketConnection server, SocketConnection client) = await ConnectAsync(isEncrypted);
        byte[] sent = new byte[3 * 1024 * 1024];
        new Random(6).NextBytes(sent);
        Task writing = client.Stream.WriteAsync(sent).Soon();

        (await server.Stream.PeekAsync(default).Soon()).ShouldBeTrue();
        server.Stream.Peeked.ToArray().ShouldBe(sent[..server.Stream.Peeked.Length]);

        byte[] received = new byte[sent.Length];
        await server.Transport.Input.AsStream().ReadExactlyAsync(received).Soon();
        await writing;
        received.SequenceEqual(sent).ShouldBeTrue();
    }

    /// <summary>TLS 1.3 encrypts the alert, so it shows as one short record before the end of the input.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dispose_OfATlsConnection_SendsCloseNotify(bool hasPipes)
    {
        (SocketConnection server, SocketConnection client) = await ConnectAsync(isEncrypted: true);
        _ = hasPipes ? server.Transport : null; // The pipes keep a read pending.
        await server.Stream.WriteAsync(new byte[1]);
        (await ReadMessageAsync(client.Stream, 1).Soon()).Length.ShouldBe(1);

        await server.DisposeAsync().Soon();

        client.Socket.Blocking = true;
        byte[] record = new byte[100];
        client.Socket.Receive(record, SocketFlags.Peek).ShouldBeInRange(7, 40);
        (await client.Stream.ReadAsync(record).Soon()).ShouldBe(0);
    }

    [Fact]
    public async Task Read_OnASystemThatRejectsTheLowWaterMark_StillReturnsTheBytes()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using TcpClient client = new();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        SocketPoller? poller = SocketPoller.TryStart(TimeProvider.System);
        await using PolledStream server = new(await listener.AcceptSocketAsync(), poller)
        {
            SetMarkOption = static (_, _) => throw new SocketException((int)SocketError.ProtocolOption),
        };

        Task<int> reading = server.ReadAsync(new byte[10_000], expected: 10_000, default).AsTask();
        await client.GetStream().WriteAsync(new byte[10]);

        (await reading.Soon()).ShouldBe(10);
        poller?.Complete();
    }

    [Fact]
    public void RecordPosition_AfterAnyPieces_CountsTheBytesOfTheIncompleteRecord()
    {
        Random random = new(7);
        List<byte> stream = [];
        List<int> starts = [];
        for (int record = 0; record < 500; record++)
        {
            byte[] payload = new byte[random.Next(1 << random.Next(16))];
            random.NextBytes(payload);
            starts.Add(stream.Count);
            stream.AddRange([23, 3, 3, (byte)(payload.Length >> 8), (byte)payload.Length, .. payload]);
        }

        starts.Add(stream.Count);
        TlsRecordPosition position = default;
        for (int read = 0; read < stream.Count;)
        {
            int count = Math.Min(stream.Count - read, 1 + random.Next(1 << random.Next(14)));
            position.Advance(CollectionsMarshal.AsSpan(stream).Slice(read, count));
            read += count;
            position.Received.ShouldBe(read - starts.FindLast(start => start <= read));
        }
    }

    private static SocketListener Listen() =>
        new(new SocketAcceptor(RawPeer.Listen().Listener, TimeProvider.System, NullLogger.Instance), readAheadBytes: 4096);

    /// <summary>Returns fewer bytes at the end of the input.</summary>
    private static async Task<byte[]> ReadMessageAsync(ConnectionStream stream, int length)
    {
        byte[] message = new byte[length];
        int filled = 0;
        while (filled < length && await stream.ReadAsync(message.AsMemory(filled), length - filled, default) is > 0 and var count)
        {
            filled += count;
        }

        return message[..filled];
    }

    private async Task<(SocketConnection Server, SocketConnection Client)> ConnectAsync(bool isEncrypted)
    {
        var client = (SocketConnection)await new SocketConnectionFactory().ConnectAsync((IPEndPoint)_listener.EndPoint);
        var server = (SocketConnection)(await _listener.AcceptAsync().Soon())!;
        _opened.AddRange([client, server]);
        if (isEncrypted)
        {
            using TestCertificates authority = new("cluster");
            using PeerTls serverTls = authority.For(1, takesPlain: true);
            using PeerTls clientTls = authority.For(2);
            SecuredTransport[] transports = await Task.WhenAll(
                PeerTls.AcceptAsync(serverTls, server, default).AsTask(),
                PeerTls.DialAsync(clientTls, client, new NodeId(1), default).AsTask()).Soon();
            transports.ShouldAllBe(transport => transport.IsEncrypted);
        }

        return (server, client);
    }
}
