using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Kafka.Tests.Layouts;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>A connection that speaks the Kafka protocol by its layouts.</summary>
internal sealed class KafkaLine : IDisposable
{
    private static readonly Dictionary<string, Layout> ByName =
        LayoutFile.All.Values.ToDictionary(layout => layout.Name, StringComparer.Ordinal);

    private readonly TcpClient _socket = new() { NoDelay = true };
    private readonly Queue<(int Number, Layout Layout, int Version)> _sent = [];
    private int _number;

    public static async Task<KafkaLine> ConnectAsync(IPEndPoint broker)
    {
        KafkaLine line = new();
        await line._socket.ConnectAsync(broker);
        return line;
    }

    /// <summary>
    /// Sends a request. The field <c>raw</c> stands for the bytes behind the header; a number for a name that no layout has.
    /// </summary>
    public async Task SendAsync(string name, int version, JsonObject fields)
    {
        Layout layout =
            ByName.GetValueOrDefault(name) ?? new Layout(int.Parse(name, CultureInfo.InvariantCulture), name, int.MaxValue, [], []);
        bool isFlexible = version >= layout.Flexible;
        byte[] body = fields["raw"] is { } raw
            ? Convert.FromHexString(raw.ToString())
            : new LayoutCodec(version, isFlexible).Write(layout.Request, fields);
        const string Client = "conformance";
        byte[] frame = new byte[14 + Client.Length + (isFlexible ? 1 : 0) + body.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(4), (short)layout.Key);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(6), (short)version);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(8), ++_number);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(12), (short)Client.Length);
        Encoding.ASCII.GetBytes(Client, frame.AsSpan(14));
        body.CopyTo(frame.AsSpan(frame.Length - body.Length));
        await _socket.GetStream().WriteAsync(frame);
        _sent.Enqueue((_number, layout, version));
    }

    /// <summary>Sends a frame without a header.</summary>
    public async Task SendBareAsync(byte[] body)
    {
        byte[] head = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(head, body.Length);
        await _socket.GetStream().WriteAsync((byte[])[.. head, .. body]);
    }

    /// <summary>The body of the next frame.</summary>
    /// <exception cref="EndOfStreamException">The broker closed the connection.</exception>
    public async Task<byte[]> ReceiveBareAsync()
    {
        using CancellationTokenSource patience = new(Wait.Timeout);
        byte[] head = new byte[sizeof(int)];
        await _socket.GetStream().ReadExactlyAsync(head, patience.Token);
        byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(head)];
        await _socket.GetStream().ReadExactlyAsync(frame, patience.Token);
        return frame;
    }

    /// <summary>The next answer.</summary>
    /// <exception cref="EndOfStreamException">The broker closed the connection.</exception>
    public async Task<JsonObject> ReceiveAsync()
    {
        (int number, Layout layout, int version) = _sent.Dequeue();
        byte[] frame = await ReceiveBareAsync();
        ByteReader from = new(frame);
        from.Number(sizeof(int)).ShouldBe(number);
        bool isFlexible = version >= layout.Flexible;
        if (layout.Name == "ApiVersions")
        {
            const short UnsupportedVersion = 35;
            bool isRefused = BinaryPrimitives.ReadInt16BigEndian(frame.AsSpan(4)) == UnsupportedVersion;
            (version, isFlexible) = isRefused ? (0, false) : (version, isFlexible);
        }
        else if (isFlexible)
        {
            _ = from.Take(from.Varint());
        }

        JsonObject answer = new LayoutCodec(version, isFlexible).Read(layout.Answer, from);
        from.Left.ShouldBe(0, "the answer has bytes too many");
        AllowedKafkaErrors.Check(layout.Name, answer);
        return answer;
    }

    /// <summary>What comes within a time: <c>closed</c>, <c>an answer</c>, or nothing (<c>silent</c>).</summary>
    public async Task<string> ListenAsync(TimeSpan time)
    {
        using CancellationTokenSource bound = new(time);
        try
        {
            return await _socket.Client.ReceiveAsync(new byte[1], SocketFlags.Peek, bound.Token) == 0 ? "closed" : "an answer";
        }
        catch (OperationCanceledException)
        {
            return "silent";
        }
        catch (SocketException)
        {
            return "closed";
        }
    }

    public void Dispose() => _socket.Dispose();
}
