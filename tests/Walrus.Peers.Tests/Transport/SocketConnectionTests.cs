using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers.Tests.Transport;

public sealed class SocketConnectionTests : IAsyncLifetime
{
    private ConnectionContext _connection = null!;
    private Socket _other = null!;

    public async ValueTask InitializeAsync()
    {
        (Socket listener, PeerAddress address) = RawPeer.Listen();
        using Socket listening = listener;
        _connection = await new SocketConnectionFactory().ConnectAsync(address.ToEndPoint());
        _other = await listener.AcceptAsync().Soon();
    }

    public async ValueTask DisposeAsync()
    {
        _other.Dispose();
        await _connection.DisposeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4096)]
    [InlineData(4096 + 65536)]
    [InlineData(3 * PeerOptions.ReadBytesMax)]
    public async Task Input_OfASideThatSendsAndEnds_HasItAllAndTellsTheEnd(int bytes)
    {
        byte[] sent = new byte[bytes];
        new Random(bytes).NextBytes(sent);
        PipeReader input = _connection.Transport.Input;
        Task<ReadResult> reading = input.ReadAtLeastAsync(bytes + 1).AsTask();

        await _other.SendAsync(sent).Soon();
        _other.Shutdown(SocketShutdown.Send);

        (await reading.Soon()).Buffer.ToArray().SequenceEqual(sent).ShouldBeTrue();
        await Should.ThrowAsync<TaskCanceledException>(() => Task.Delay(Timeout.Infinite, _connection.ConnectionClosed).Soon());
    }

    [Fact]
    public async Task Dispose_WithBytesThatWereNotFlushed_SendsThemFirst()
    {
        _connection.Transport.Output.Write("last words"u8);

        await _connection.DisposeAsync();

        using StreamReader reader = new(new NetworkStream(_other));
        (await reader.ReadToEndAsync().Soon()).ShouldBe("last words");
    }

    [Fact]
    public async Task Abort_WhileAReadAndAFlushWait_FailsBoth()
    {
        Task reading = _connection.Transport.Input.ReadAsync().AsTask();
        Task flushing = _connection.Transport.Output.WriteAsync(new byte[32 * PeerOptions.ReadBytesMax]).AsTask();

        _connection.Abort();

        await Should.ThrowAsync<IOException>(() => reading.Soon());
        await Should.ThrowAsync<IOException>(() => flushing.Soon());
    }

    /// <summary>It made the stop of a node throw, now and then, when a Kafka client left at the same moment.</summary>
    [Fact]
    public async Task Abort_OfAConnectionThatHasJustEnded_DoesNothing()
    {
        await _connection.DisposeAsync();

        Should.NotThrow(() => _connection.Abort(new ConnectionAbortedException()));
    }
}
