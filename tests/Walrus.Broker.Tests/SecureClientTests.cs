using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

/// <summary>
/// Clients as people have them, at a broker with TLS that serves only those that log in. The certificates are those that <c>walrus-cli
/// certs</c> makes.
/// </summary>
public sealed class SecureClientTests(SecureBroker broker) : IClassFixture<SecureBroker>
{
    private readonly string _topic = "orders-" + Convert.ToHexString(RandomNumberGenerator.GetBytes(8));

    [Theory]
    [InlineData(SaslMechanism.ScramSha512)]
    [InlineData(SaslMechanism.ScramSha256)]
    [InlineData(SaslMechanism.Plain)]
    public void KafkaClient_WithItsPassword_DoesWhatItIsGranted(SaslMechanism mechanism) =>
        PutAndConsume(new ClientConfig
        {
            SecurityProtocol = SecurityProtocol.SaslSsl,
            SaslMechanism = mechanism,
            SaslUsername = "shop",
            SaslPassword = SecureBroker.Password,
        });

    [Fact]
    public async Task KafkaClient_WithACertificate_NeedsNoPassword()
    {
        await broker.AdministerAsync("users", "login-by", "shop", "certificate");
        string certificate = (await WalrusCli.RunAsync("certs", "client", broker.Certificates, "shop")).Trim();
        PutAndConsume(new ClientConfig
        {
            SecurityProtocol = SecurityProtocol.Ssl,
            SslCertificateLocation = certificate,
            SslKeyLocation = Path.ChangeExtension(certificate, ".key"),
        });
    }

    [Fact]
    public async Task KafkaClient_BeyondItsGrants_IsToldSo()
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(At(new ClientConfig
        {
            SecurityProtocol = SecurityProtocol.SaslSsl,
            SaslMechanism = SaslMechanism.ScramSha512,
            SaslUsername = "shop",
            SaslPassword = SecureBroker.Password,
        })).Build();
        ProduceException<Null, string> refused = await Should.ThrowAsync<ProduceException<Null, string>>(
            producer.ProduceAsync("salaries", new Message<Null, string> { Value = "1" }));
        refused.Error.Code.ShouldBe(ErrorCode.TopicAuthorizationFailed);
    }

    [Fact]
    public async Task KafkaClient_AboveItsUsersBound_IsHeldBackAndToldForHowLong()
    {
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ProducerConfig crawler = new(
            At(new ClientConfig
            {
                SecurityProtocol = SecurityProtocol.SaslSsl,
                SaslMechanism = SaslMechanism.ScramSha512,
                SaslUsername = "crawler",
                SaslPassword = SecureBroker.Password,
            }))
        {
            StatisticsIntervalMs = 50,
        };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(crawler).SetStatisticsHandler((_, statistics) =>
        {
            if (JsonNode.Parse(statistics)!["brokers"]!.AsObject().Any(static broker => (long)broker.Value!["throttle"]!["max"]! > 0))
            {
                told.TrySetResult();
            }
        }).Build();
        byte[] value = new byte[SecureBroker.CrawlerBytesMax];
        await producer.ProduceAsync(_topic, new Message<Null, byte[]> { Value = value });
        await producer.ProduceAsync(_topic, new Message<Null, byte[]> { Value = value });
        await told.Task.WaitAsync(Wait.Timeout);
    }

    [Fact]
    public async Task WalrusClient_ByAConnectionString_PutsAndReads()
    {
        string address =
            $"walrus://shop:{Uri.EscapeDataString(SecureBroker.Password)}@{broker.Address}?ca={Uri.EscapeDataString(broker.Authority)}";
        await using WalrusClient client = new(new WalrusClientOptions { Address = address });
        await client.RegisterAsync(_topic);
        await client.PutAsync(_topic, "two herrings");
        Encoding.UTF8.GetString((await client.GetAsync(_topic))!.Value.Span).ShouldBe("two herrings");
    }

    [Fact]
    public async Task WalrusClient_OfAnotherAuthority_SaysThatItDoesNotTrustTheBroker()
    {
        string others = Path.Combine(broker.Certificates, "others");
        await WalrusCli.RunAsync("certs", "new", others);
        await using WalrusClient client = new(new WalrusClientOptions
        {
            Address = broker.Address,
            Security = ClientSecurity.None.WithFiles(Path.Combine(others, "ca.crt")),
            ConnectTimeout = Wait.Timeout,
        });
        (await Should.ThrowAsync<WalrusException>(client.ConnectAsync())).Message.ShouldContain("certificate");
    }

    private void PutAndConsume(ClientConfig security)
    {
        ClientConfig walrus = At(security);
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(walrus).Build();
        producer.Produce(
            _topic, new Message<Null, string> { Value = "two herrings" }, static report => report.Error.Code.ShouldBe(ErrorCode.NoError));
        producer.Flush(Wait.Timeout).ShouldBe(0);
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig(walrus) { GroupId = "billing", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
        consumer.Subscribe(_topic);
        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("two herrings");
        consumer.Close();
    }

    private ClientConfig At(ClientConfig security) => new(security) { BootstrapServers = broker.Address, SslCaLocation = broker.Authority };
}
