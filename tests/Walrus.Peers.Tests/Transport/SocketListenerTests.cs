using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers.Tests.Transport;

/// <summary>Accepted connections, which use <see cref="SocketPoller"/> where it is available.</summary>
public sealed class SocketListenerTests : IAsyncDisposable
{
    private const int MoreThanSocketBuffers = 32 * 1024 * 1024;

    private readonly List<IAsyncDisposable> _opened = [];
    private readonly SocketListener _listener = Listen();

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_opened.Append(_listener).Select(static one => one.DisposeAsync().AsTask()));

    [Fact]
    public async Task Stream_AfterTheListenerHasClosed_EchoesEveryByteAndSeesTheEnd()
    {
        (SocketConnection server, NetworkStream client) = await ConnectAsync();
        await _listener.DisposeAsync();
        (byte[] sent, byte[] echoed) = (new byte[MoreThanSocketBuffers], new byte[MoreThanSocketBuffers]);
        new Random(1).NextBytes(sent);

        Task echoing = server.Stream.CopyToAsync(server.Stream, MoreThanSocketBuffers);
        await Task.WhenAll(client.WriteAsync(sent).Soon(), client.ReadExactlyAsync(echoed).Soon());
        client.Socket.Shutdown(SocketShutdown.Send);

        await echoing.Soon();
        echoed.SequenceEqual(sent).ShouldBeTrue();
    }

    [Fact]
    public async Task Read_LastBytesAndEndArriveTogether_SeesBoth()
    {
        for (int round = 0; round < 200; round++)
        {
            (SocketConnection server, NetworkStream client) = await ConnectAsync();
            using MemoryStream received = new();
            Task reading = server.Stream.CopyToAsync(received);

            client.Write("last"u8);
            client.Socket.Shutdown(SocketShutdown.Send);

            await reading.Soon();
            received.ToArray().ShouldBe("last"u8.ToArray());
        }
    }

    [Fact]
    public async Task Read_WithEmptyShortAndFullBuffers_MissesNoInput()
    {
        (SocketConnection server, NetworkStream client) = await ConnectAsync();
        Random random = new(3);
        for (int round = 0; round < 2000; round++)
        {
            byte[] sent = new byte[random.Next(1, 16)];
            random.NextBytes(sent);
            Task<List<byte>> reading = ReadAsync(sent.Length, new byte[random.Next(1, 16)], waitsEmpty: random.Next(2) == 0);

            foreach (byte[] piece in sent.Chunk(random.Next(1, 16)))
            {
                await client.WriteAsync(piece);
            }

            (await reading.Soon()).ShouldBe(sent);
        }

        async Task<List<byte>> ReadAsync(int count, byte[] buffer, bool waitsEmpty)
        {
            List<byte> received = [];
            while (received.Count < count)
            {
                _ = waitsEmpty ? await server.Stream.ReadAsync(Memory<byte>.Empty) : 0;
                received.AddRange(buffer.Take(await server.Stream.ReadAsync(buffer)));
            }

            return received;
        }
    }

    [Fact]
    public async Task Write_OfMoreThanTheSocketHolds_ResumesWhenTheClientReads()
    {
        (SocketConnection server, NetworkStream client) = await ConnectAsync();
        (byte[] sent, byte[] received) = (new byte[MoreThanSocketBuffers], new byte[MoreThanSocketBuffers]);
        new Random(2).NextBytes(sent);

        await Task.WhenAll(server.Stream.WriteAsync(sent).Soon(), client.ReadExactlyAsync(received).Soon());

        received.SequenceEqual(sent).ShouldBeTrue();
    }

    [Theory]
    [InlineData("abort")]
    [InlineData("reset")]
    [InlineData("cancel")]
    public async Task PendingReadAndWrite_Interrupted_BothEnd(string cause)
    {
        (SocketConnection server, NetworkStream client) = await ConnectAsync();
        using CancellationTokenSource stop = new();
        Task reading = server.Stream.ReadExactlyAsync(new byte[1], stop.Token).Soon();
        Task writing = WriteForeverAsync();

        Action interrupt = cause switch { "abort" => server.Abort, "reset" => () => client.Socket.Close(0), _ => stop.Cancel };
        interrupt();

        Type expected = cause == "cancel" ? typeof(OperationCanceledException) : typeof(IOException);
        (await Record.ExceptionAsync(() => reading)).ShouldNotBeNull().ShouldBeAssignableTo(expected);
        (await Record.ExceptionAsync(() => writing)).ShouldNotBeNull().ShouldBeAssignableTo(expected);

        async Task WriteForeverAsync()
        {
            while (true)
            {
                await server.Stream.WriteAsync(new byte[MoreThanSocketBuffers], stop.Token).Soon();
            }
        }
    }

    [Fact]
    public async Task Listener_WithoutSocketThreads_LeavesTheSocketToTheRuntime()
    {
        await using SocketListener listener = Listen(hasSocketThreads: false);
        (SocketConnection server, NetworkStream client) = await ConnectAsync(listener);
        byte[] received = new byte[4];
        Task reading = server.Stream.ReadExactlyAsync(received).Soon();

        await client.WriteAsync("ping"u8.ToArray());

        await reading;
        received.ShouldBe("ping"u8.ToArray());
        server.Socket.Blocking.ShouldBeTrue("only a polled socket is made non-blocking");
    }

    [Fact]
    public Task Handlers_ThatAllBlock_StopNeitherOtherConnectionsNorTheirOwnContinuations() => Task.Run(async () =>
    {
        using ManualResetEventSlim release = new();
        List<Task<bool>> handlers = [];
        for (int i = 0; i < 2 * SocketPoller.Threads; i++)
        {
            (SocketConnection server, NetworkStream client) = await ConnectAsync();
            WakeSignal started = new();
            Task continued = started.WaitAsync().Soon();
            handlers.Add(BlockAsync(server, started));

            await client.WriteAsync(new byte[1]);
            await continued;
        }

        release.Set();
        (await Task.WhenAll(handlers).Soon()).ShouldAllBe(wasReleased => wasReleased);

        async Task<bool> BlockAsync(SocketConnection server, WakeSignal started)
        {
            await server.Stream.ReadExactlyAsync(new byte[1]);
            started.Raise();
            return release.Wait(Wait.Timeout);
        }
    });

    private static SocketListener Listen(bool hasSocketThreads = true) =>
        new(
            new SocketAcceptor(RawPeer.Listen().Listener, TimeProvider.System, NullLogger.Instance),
            readAheadBytes: 4096,
            hasSocketThreads);

    private async Task<(SocketConnection Server, NetworkStream Client)> ConnectAsync(SocketListener? listener = null)
    {
        listener ??= _listener;
        var client = (SocketConnection)await new SocketConnectionFactory().ConnectAsync((IPEndPoint)listener.EndPoint);
        var server = (SocketConnection)(await listener.AcceptAsync().Soon())!;
        _opened.AddRange([client, server]);
        return (server, new NetworkStream(client.Socket));
    }
}
