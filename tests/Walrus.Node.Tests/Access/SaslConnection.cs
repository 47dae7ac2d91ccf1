using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using Walrus.Kafka;

namespace Walrus.Node.Tests.Access;

/// <summary>One Kafka connection that never reconnects or retries.</summary>
internal sealed class SaslConnection : IDisposable
{
    private readonly TcpClient _tcp = new() { NoDelay = true };

    public static async Task<SaslConnection> OpenAsync(NodeFixture node, string? user = null)
    {
        SaslConnection connection = new();
        await connection._tcp.ConnectAsync(node.Host.Client);
        if (user is not null)
        {
            (await connection.LogInAsync(user, user)).ShouldBe(KafkaError.None);
        }

        return connection;
    }

    public async Task<KafkaError> LogInAsync(string user, string password)
    {
        (await CallAsync(ApiKey.SaslHandshake, 1, to => to.Text("PLAIN"), ReadError)).ShouldBe(KafkaError.None);
        return await CallAsync(ApiKey.SaslAuthenticate, 1, to => to.Bytes(Encoding.UTF8.GetBytes($"\0{user}\0{password}")), ReadError);
    }

    /// <summary>Logs in with a token. Returns the error message, or null.</summary>
    public async Task<string?> LogInAsync(string token)
    {
        (await CallAsync(ApiKey.SaslHandshake, 1, to => to.Text("OAUTHBEARER"), ReadError)).ShouldBe(KafkaError.None);
        return await CallAsync(
            ApiKey.SaslAuthenticate,
            1,
            to => to.Bytes(Walrus.Security.OAuthBearerMessage.Write(token)),
            static (ref KafkaReader from) => ReadError(ref from) == KafkaError.None ? null : from.Text());
    }

    /// <exception cref="IOException">The node closed the connection.</exception>
    public async Task<T> CallAsync<T>(ApiKey key, short version, Action<KafkaWriter> write, ReadItem<T> read)
    {
        ApiRange range = ApiVersionTable.Find((short)key)!.Value;
        bool isFlexible = range.IsFlexible(version);
        ArrayBufferWriter<byte> request = new();
        new RequestHeader(range, version, 1, "test").Write(request);
        write(new KafkaWriter(request, version, isFlexible));
        byte[] response = await ExchangeAsync(request.WrittenCount, request.WrittenMemory);
        KafkaReader from = new(response.AsMemory(isFlexible ? 5 : 4), version, isFlexible);
        return read(ref from);
    }

    /// <summary>Announces <paramref name="length"/> bytes, sends <paramref name="body"/> and reads the response.</summary>
    public async Task<byte[]> ExchangeAsync(int length, ReadOnlyMemory<byte> body)
    {
        using CancellationTokenSource timeout = new(Wait.Timeout);
        NetworkStream stream = _tcp.GetStream();
        byte[] prefix = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(prefix, length);
        await stream.WriteAsync((byte[])[.. prefix, .. body.Span], timeout.Token);
        await stream.ReadExactlyAsync(prefix, timeout.Token);
        byte[] response = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix)];
        await stream.ReadExactlyAsync(response, timeout.Token);
        return response;
    }

    public Task<KafkaError> ListGroupsAsync() => CallAsync(ApiKey.ListGroups, 0, static _ => { }, ReadError);

    public void Dispose() => _tcp.Dispose();

    private static KafkaError ReadError(ref KafkaReader from) => (KafkaError)from.Int16();
}
