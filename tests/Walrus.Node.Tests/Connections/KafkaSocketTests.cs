using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Walrus.Broker.Configuration;
using Walrus.Node.Options;
using Walrus.Testing.Processes;

namespace Walrus.Node.Tests.Connections;

/// <summary>What stuck and rude Kafka clients do to others, over real sockets.</summary>
[Collection(nameof(ManySockets))]
public sealed class KafkaSocketTests
{
    private const short Fetch = 1;
    private const short ApiVersions = 18;

    [Fact]
    public async Task Connection_ThatNeverReadsWhatItFetches_IsHeldBackAndOthersAreServed()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection other = await node.ConnectAsync();
        string payload = new('x', 900_000);
        for (int i = 0; i < 4; i++)
        {
            (await other.AskAsync($"PUT logs {payload}")).ShouldBe("OK");
        }

        using RawConnection rude = await node.ConnectAsync();
        byte[] fetches = [.. Enumerable.Repeat(Frame(Fetch, version: 4, FetchOf("logs")), 1_000).SelectMany(frame => frame)];

        // Each request is answered with a megabyte: without bounds the node would carry them all out.
        const int SentMax = 64 * 1024 * 1024;
        int sent = 0;
        Task sending;
        do
        {
            sending = rude.SendRawAsync(fetches);
            sent += fetches.Length;
            for (int asked = 0; asked < 200 && !sending.IsCompleted; asked++)
            {
                (await other.AskAsync("STATE logs"))!.ShouldStartWith("{");
            }
        }
        while (sending.IsCompleted && sent < SentMax);

        sent.ShouldBeLessThan(SentMax, "the client was never held back");
        (await other.AskAsync("PUT logs y")).ShouldBe("OK");
    }

    [Fact]
    public async Task Connection_WhoseRequestsAreRandom_IsAnsweredOrClosedAndOthersAreServed()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection other = await node.ConnectAsync();
        (await other.AskAsync("PUT logs x")).ShouldBe("OK");
        Random random = new(22);
        for (int i = 0; i < 300; i++)
        {
            byte[] body = new byte[random.Next(1, 300)];
            random.NextBytes(body);
            using RawConnection rude = await node.ConnectAsync();
            await rude.SendRawAsync(Frame((short)random.Next(0, 50), (short)random.Next(0, 15), body));
            rude.FinishSending();
            await rude.ReadToEndAsync().WaitAsync(Wait.Timeout);
        }

        (await other.AskAsync("GET logs")).ShouldBe("OK x");
    }

    [Fact]
    public async Task TlsConnection_ThatHalfClosesAfterItsRequests_GetsEveryResponse()
    {
        const int Requests = 500;
        using TestAuthority root = new("company");
        TestCertificate own = root.Issue("node", "127.0.0.1");
        await using NodeFixture node =
            await NodeFixture.StartAsync(new NodeOptions { ClientTls = new PeerTlsFiles(own.Certificate, own.Key, root.File) });
        using X509Certificate2 authority = X509CertificateLoader.LoadCertificateFromFile(root.File);
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(node.Host.Client);
        await using SslStream tls = new(new NetworkStream(socket));
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { authority },
            },
        });

        await tls.WriteAsync(Enumerable.Repeat(Frame(ApiVersions, version: 0, []), Requests).SelectMany(static frame => frame).ToArray());
        socket.Shutdown(SocketShutdown.Send);
        using MemoryStream responses = new();
        await tls.CopyToAsync(responses).WaitAsync(Wait.Timeout);

        responses.Length.ShouldBeGreaterThan(0);
        responses.Length.ShouldBe(Requests * (sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(responses.GetBuffer())));
    }

    [Fact]
    public async Task Connection_WhoseRequestLacksFields_IsClosedWithoutAnAnswer()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        byte[] fields = FetchOf("logs");
        for (int length = 0; length < fields.Length; length++)
        {
            using RawConnection rude = await node.ConnectAsync();
            await rude.SendRawAsync(Frame(Fetch, version: 4, fields[..length]));
            (await rude.IsClosedByNodeAsync().WaitAsync(Wait.Timeout)).ShouldBeTrue($"{length} of {fields.Length} bytes");
        }
    }

    [Fact]
    public async Task Connection_ThatFallsSilentWithinARequest_IsClosed()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { FrameIdleMax = ClientFlags.FrameIdleMin });
        using RawConnection rude = await node.ConnectAsync();
        await rude.SendRawAsync(Frame(Fetch, version: 4, FetchOf("logs"))[..^1]);
        (await rude.IsClosedByNodeAsync().WaitAsync(Wait.Timeout)).ShouldBeTrue();
    }

    [Fact]
    public async Task Connections_ThousandsThatAreQuiet_LeaveTheOthersServed()
    {
        const int Idle = 3_000;
        await using NodeFixture node = await NodeFixture.StartAsync();
        List<RawConnection> idle = [];
        try
        {
            byte[] ask = Frame(ApiVersions, version: 0, []);
            for (int i = 0; i < Idle; i++)
            {
                idle.Add(await node.ConnectAsync());
                await idle[^1].SendRawAsync(ask);
            }

            using RawConnection client = await node.ConnectAsync();
            (await client.AskAsync("PUT logs x")).ShouldBe("OK");
            (await client.AskAsync("GET logs")).ShouldBe("OK x");
        }
        finally
        {
            idle.ForEach(connection => connection.Dispose());
        }
    }

    /// <summary>A request with its length, from a client without a name.</summary>
    private static byte[] Frame(short key, short version, byte[] fields)
    {
        const int HeadBytes = 14;
        byte[] frame = new byte[HeadBytes + fields.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(4), key);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(6), version);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(12), -1);
        fields.CopyTo(frame, HeadBytes);
        return frame;
    }

    /// <summary>The fields of Fetch 4: partition 0 of a topic, from its beginning, up to 50 MB.</summary>
    private static byte[] FetchOf(string topic)
    {
        MemoryStream fields = new();
        foreach (int number in new[] { -1, 0, 1, 50_000_000 })
        {
            Add(number, sizeof(int));
        }

        Add(0, sizeof(byte));
        Add(1, sizeof(int));
        Add(topic.Length, sizeof(short));
        fields.Write(Encoding.ASCII.GetBytes(topic));
        Add(1, sizeof(int));
        Add(0, sizeof(int));
        Add(0, sizeof(long));
        Add(50_000_000, sizeof(int));
        return fields.ToArray();

        void Add(long number, int bytes)
        {
            Span<byte> all = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(all, number);
            fields.Write(all[^bytes..]);
        }
    }
}
