using System.Buffers;
using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Walrus.Kafka;
using Walrus.Mirroring.Configuration;
using Walrus.Security;

namespace Walrus.Mirroring.Clients;

/// <summary>
/// A connection to one broker of the source, for the Kafka requests that librdkafka cannot send. A failure throws
/// <see cref="IOException"/>, and closes it. Not thread-safe.
/// </summary>
internal sealed class SourceConnection(string host, int port, SourceLogin login, TimeSpan timeout, TimeProvider time) : IDisposable
{
    private const int ResponseBytesMax = 64 * 1024 * 1024;

    private Dictionary<ApiKey, short> _versions = [];
    private Stream? _stream;
    private int _correlation;

    public delegate void WriteFields(KafkaWriter to);

    /// <summary>Whether the broker has this version of an API. Valid after the first request.</summary>
    public bool Supports(ApiKey key, short version) => _versions.GetValueOrDefault(key, (short)-1) >= version;

    /// <summary>Sends an idempotent request, in the highest version up to <paramref name="versionMax"/> that the broker has.</summary>
    public async Task<T> SendAsync<T>(ApiKey key, short versionMax, WriteFields write, ReadItem<T> read)
    {
        // The broker may have closed an idle connection, or one whose login has expired.
        for (var mayRetry = _stream is not null; ; mayRetry = false)
        {
            using var deadline = new CancellationTokenSource(timeout, time);
            try
            {
                if (_stream is null)
                {
                    await ConnectAsync(deadline.Token);
                }

                return await ExchangeAsync(key, Math.Min(versionMax, _versions.GetValueOrDefault(key)), write, read, deadline.Token);
            }
            catch (Exception failure)
                when (failure is IOException or SocketException or AuthenticationException or OperationCanceledException)
            {
                Dispose();
                if (!mayRetry || failure is not IOException)
                {
                    var reason = failure is OperationCanceledException ? "the request timed out" : failure.GetBaseException().Message;
                    throw new IOException($"{host}:{port}: {reason}", failure);
                }
            }
        }
    }

    public void Dispose()
    {
        _stream?.Dispose();
        _stream = null;
    }

    private static Dictionary<ApiKey, short> ReadVersions(ref KafkaReader from)
    {
        _ = from.Int16();
        return from.Structs(static (ref at) => (Key: (ApiKey)at.Int16(), Min: at.Int16(), Max: at.Int16()))
            .DistinctBy(static api => api.Key).ToDictionary(static api => api.Key, static api => api.Max);
    }

    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        var security = login.Security;
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(host, port, cancellationToken);
            _stream = new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        if (security.UseTls)
        {
            var tls = new SslStream(_stream);
            _stream = tls;
            await tls.AuthenticateAsClientAsync(security.ForHost(host), cancellationToken);
        }

        _versions = await ExchangeAsync(ApiKey.ApiVersions, 0, static _ => { }, ReadVersions, cancellationToken);
        if (login.Mechanism is { } mechanism)
        {
            await LogInAsync(mechanism, cancellationToken);
        }
    }

    private async Task LogInAsync(string mechanism, CancellationToken cancellationToken)
    {
        var security = login.Security;
        var scram = ScramMechanisms.Find(mechanism);
        var handshake = ExchangeAsync(ApiKey.SaslHandshake, 1, to => to.Text(mechanism), static (ref at) => at.Int16(), cancellationToken);
        if (await handshake != 0)
        {
            throw new AuthenticationException($"the broker does not offer {mechanism}");
        }

        if (scram != ScramMechanism.None)
        {
            var client = new ScramClient(scram, security.User ?? "", security.Password ?? "", RandomNumberGenerator.GetHexString(32));
            if (client.Prove(await StepAsync(client.First)) is not { } proof || !client.Trusts(await StepAsync(proof)))
            {
                throw new AuthenticationException("the broker's SCRAM response is invalid");
            }

            return;
        }

        byte[] message;
        if (mechanism == "PLAIN")
        {
            message = Encoding.UTF8.GetBytes($"\0{security.User}\0{security.Password}");
        }
        else if (security.Token is { } requestToken)
        {
            var token = await requestToken(cancellationToken);
            message = WithExtensions(OAuthBearerMessage.Write(token));
        }
        else
        {
            throw new AuthenticationException($"only librdkafka can log in with {mechanism}");
        }

        if (await StepAsync(message) is [_, ..] rejection)
        {
            throw new AuthenticationException($"the broker rejected the login: {Encoding.UTF8.GetString(rejection)}");
        }

        byte[] WithExtensions(byte[] first) =>
            [.. first[..^1], .. login.Extensions.SelectMany(static extension => Encoding.UTF8.GetBytes($"{extension}\u0001")), 1];

        Task<byte[]> StepAsync(byte[] request) => ExchangeAsync(
            ApiKey.SaslAuthenticate, 0, to => to.Bytes(request),
            static (ref from) => (from.Int16(), from.NullableText()) is (not 0, var reason)
                ? throw new AuthenticationException(reason ?? "the broker rejected the login")
                : from.Bytes().ToArray(),
            cancellationToken);
    }

    private async Task<T> ExchangeAsync<T>(
        ApiKey key, short version, WriteFields write, ReadItem<T> read, CancellationToken cancellationToken)
    {
        // An API that Walrus lacks is newer than the flexible encoding.
        var range = ApiVersionTable.Find((short)key) ?? new(key, 0, 0, 0, Flexible: 0);
        var header = new RequestHeader(range, version, ++_correlation, login.ClientId);
        var isFlexible = range.IsFlexible(version);
        var request = new ArrayBufferWriter<byte>();
        var size = new byte[sizeof(int)];
        header.Write(request);
        write(new KafkaWriter(request, version, isFlexible));
        new KafkaWriter(request, version, isFlexible).EndStruct();
        BinaryPrimitives.WriteInt32BigEndian(size, request.WrittenCount);
        await _stream!.WriteAsync((byte[])[.. size, .. request.WrittenSpan], cancellationToken);

        await _stream.ReadExactlyAsync(size, cancellationToken);
        var response = BinaryPrimitives.ReadInt32BigEndian(size) is > 0 and <= ResponseBytesMax and var length
            ? new byte[length]
            : throw new IOException($"the {key} response has an invalid size");
        await _stream.ReadExactlyAsync(response, cancellationToken);
        var from = new KafkaReader(response, version, isFlexible) { IsStored = true };
        var correlation = from.Int32();
        from.EndStruct();
        var result = read(ref from);
        return correlation == _correlation && !from.IsBroken ? result : throw new IOException($"the {key} response is malformed");
    }
}
