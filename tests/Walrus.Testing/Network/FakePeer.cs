using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Network;

/// <summary>The server's end of one connection.</summary>
public sealed class FakePeer(Socket socket) : IDisposable
{
    /// <summary>How this release responds to WHOAMI, as far as a client's check reads it.</summary>
    public const string CurrentGreeting = """{"level":6}""";

    private readonly NetworkStream _stream = new(socket, ownsSocket: true);
    private byte[]? _unread;

    /// <summary>The number of received bytes that are unread.</summary>
    public int Available => socket.Available;

    /// <summary>The next request's text.</summary>
    public async Task<string> ReadAsync() =>
        await TryReadAsync().Soon() ?? throw new EndOfStreamException("The client closed the connection.");

    /// <summary>The next request's text; null when the client closed.</summary>
    public async Task<string?> TryReadAsync() => await TryReadBytesAsync() is { } body ? Encoding.UTF8.GetString(body) : null;

    /// <summary>Responds to the first request if it is WHOAMI, and otherwise leaves it unread.</summary>
    internal async Task GreetAsync(string greeting)
    {
        _unread = await TryReadBytesAsync();
        if (_unread.AsSpan().SequenceEqual("WHOAMI"u8))
        {
            _unread = null;
            await AnswerAsync(greeting);
        }
    }

    private async Task<byte[]?> TryReadBytesAsync()
    {
        if (Interlocked.Exchange(ref _unread, null) is { } first)
        {
            return first;
        }

        try
        {
            byte[] header = new byte[sizeof(uint)];
            await _stream.ReadExactlyAsync(header);
            byte[] body = new byte[BinaryPrimitives.ReadUInt32LittleEndian(header)];
            await _stream.ReadExactlyAsync(body);
            return body;
        }
        catch (Exception end) when (end is IOException or ObjectDisposedException)
        {
            return null;
        }
    }

    public async Task<string[]> ReadAsync(int count)
    {
        string[] requests = new string[count];
        for (int i = 0; i < count; i++)
        {
            requests[i] = await ReadAsync();
        }

        return requests;
    }

    public static byte[] Frame(string body) => Frame(Encoding.UTF8.GetBytes(body));

    private static byte[] Frame(byte[] text)
    {
        byte[] frame = new byte[sizeof(uint) + text.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(frame, (uint)text.Length);
        text.CopyTo(frame, sizeof(uint));
        return frame;
    }

    /// <summary>Serves up to <paramref name="count"/> requests, or until the client closes.</summary>
    public async Task ServeAsync(Func<string, string> answer, int count = int.MaxValue)
    {
        for (int i = 0; i < count && await TryReadAsync() is { } request; i++)
        {
            await AnswerAsync(answer(request));
        }
    }

    internal async Task ServeBytesAsync(Func<byte[], byte[]?> respond)
    {
        while (await TryReadBytesAsync() is { } request && respond(request) is { } response)
        {
            if (response.Length > 0)
            {
                await SendRawAsync(Frame(response));
            }
        }

        try
        {
            // Closing with unread requests would reset the connection, and the client could miss earlier responses.
            socket.Shutdown(SocketShutdown.Send);
            await _stream.CopyToAsync(Stream.Null);
        }
        catch (Exception closed) when (closed is IOException or SocketException or ObjectDisposedException)
        {
            // The client or the test closed the connection first.
        }

        Dispose();
    }

    public async Task AnswerAsync(params string[] bodies)
    {
        foreach (string body in bodies)
        {
            await SendRawAsync(Frame(body));
        }
    }

    public async Task SendRawAsync(byte[] bytes)
    {
        try
        {
            await _stream.WriteAsync(bytes);
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException)
        {
            // The connection is closed. Tests assert on the client side.
        }
    }

    /// <summary>Closes gracefully: the client reads the end of the stream.</summary>
    public void Dispose() => _stream.Dispose();

    /// <summary>Breaks the connection: the client's next read or write fails.</summary>
    public void Reset()
    {
        socket.LingerState = new LingerOption(true, 0);
        _stream.Dispose();
    }
}
