using Confluent.Kafka;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka.Moving;

/// <summary>One Apache Kafka node whose clients need TLS and a SCRAM login.</summary>
internal sealed class SecureKafka(ChildProcess process, int plainPort, ClientConfig client) : IAsyncDisposable
{
    public ClientConfig Client => client;

    public string PlainAddress => $"127.0.0.1:{plainPort}";

    public static async Task<SecureKafka> StartAsync(string libs, string folder, TestAuthority authority)
    {
        (int port, int plain, int controller) = (FreePorts.Next(), FreePorts.Next(), FreePorts.Next());
        TestCertificate own = authority.Issue("kafka", "127.0.0.1");
        await File.WriteAllLinesAsync(
            Path.Combine(folder, "kafka.pem"), [await File.ReadAllTextAsync(own.Key), await File.ReadAllTextAsync(own.Certificate)]);
        await File.WriteAllTextAsync(Path.Combine(folder, "kafka.properties"), $"""
            node.id=1
            process.roles=broker,controller
            log.dirs=kafka
            listeners=SASL_SSL://127.0.0.1:{port},PLAINTEXT://127.0.0.1:{plain},CONTROLLER://127.0.0.1:{controller}
            listener.security.protocol.map=SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:{controller}
            ssl.keystore.type=PEM
            ssl.keystore.location=kafka.pem
            sasl.enabled.mechanisms=SCRAM-SHA-512
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=2
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=2
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=2
            log.cleaner.backoff.ms=1000
            """);
        await using ChildProcess format = Java(
            "kafka.tools.StorageTool", "format", "--cluster-id", "AAECAwQFBgcICQoLDA0ODw", "--config", "kafka.properties",
            "--add-scram", "SCRAM-SHA-512=[name=app,password=secret]");
        (await format.WaitForExitAsync()).ShouldBe(0, format.Errors.Text);
        return new SecureKafka(Java("kafka.Kafka", "kafka.properties"), plain, new ClientConfig
        {
            BootstrapServers = $"127.0.0.1:{port}",
            SecurityProtocol = SecurityProtocol.SaslSsl,
            SslCaLocation = authority.File,
            SaslMechanism = SaslMechanism.ScramSha512,
            SaslUsername = "app",
            SaslPassword = "secret",
        });

        ChildProcess Java(params string[] arguments) =>
            ChildProcess.Start("java", ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp", Path.Combine(libs, "*"), .. arguments], folder);
    }

    public ValueTask DisposeAsync() => process.DisposeAsync();
}
