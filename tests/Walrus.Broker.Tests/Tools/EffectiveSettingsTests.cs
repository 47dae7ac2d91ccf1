using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Security;
using Walrus.Testing;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Tools;

/// <summary>A setting has its effect, or the broker says that it has none.</summary>
public sealed class EffectiveSettingsTests
{
    private const string Password = "a long password";

    [Fact]
    public async Task NewCluster_WithAnEmptyPassword_DoesNotStart()
    {
        (await Should.ThrowAsync<Exception>(() => WalrusBroker.StartAsync(new() { AdminPassword = "" }))).Message.ShouldContain("is empty");
        (await Should.ThrowAsync<InvalidOperationException>(() =>
            WalrusBroker.StartAsync(new() { AdminPassword = Password, Users = [new("app", "")] }))).Message.ShouldMention("app", "empty");
    }

    [Fact]
    public async Task EmptyPassword_ThroughEitherProtocol_IsRejected()
    {
        await using Workbench bench = await Workbench.StartAsync();
        byte[] salt = [1, 2, 3];
        ScramCredential empty = ScramCredential.Of(ScramMechanism.Sha256, "", salt, 4096);
        CredentialDocument document = new("SCRAM-SHA-256", 4096, salt, [.. empty.StoredKey], [.. empty.ServerKey]);
        string salted = Convert.ToHexString(Rfc2898DeriveBytes.Pbkdf2("", salt, 4096, HashAlgorithmName.SHA256, 32));

        (await Should.ThrowAsync<ServerErrorException>(() =>
            bench.Client.ChangeAccessAsync(new() { Users = [new("app") { IsNew = true, Credentials = [document] }] })))
            .Message.ShouldMention("app", "empty");
        string upsert = $"'upserts':[{{'name':'app','mechanism':1,'iterations':4096,'salt':'010203','saltedPassword':'{salted}'}}]";
        (await bench.Cluster.CallAsync(1, "AlterUserScramCredentials", 0, upsert)).Error().ShouldBe(KafkaError.UnacceptableCredential);
        (await bench.Client.AccessAsync()).Users.ShouldBeEmpty();
    }

    [Fact]
    public async Task OpenCluster_AfterTheStepsInTheError_StartsWithThePasswordAlone()
    {
        using TempDirectory folder = new();
        WalrusBrokerOptions options = new() { DataDirectory = folder.File("data"), AdminPassword = Password };
        await (await WalrusBroker.StartAsync(options with { AdminPassword = null })).DisposeAsync();
        await File.WriteAllTextAsync(folder.File("password"), Password);
        await using (WalrusBroker open = await WalrusBroker.StartAsync(options with { AllowOpenAccess = true }))
        {
            await WalrusCli.RunAsync(
                "users", "create", "admin", "--role", "admin", "--new-password-file", folder.File("password"), "--addr", open.Address);
            await WalrusCli.RunAsync("access", "required", "--addr", open.Address);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(options);

        await using WalrusClient admin = Connect(broker, "admin", Password);
        (await admin.ClusterAsync()).Warnings.ShouldBeNull();
    }

    [Fact]
    public async Task Acl_WithAnAddressRange_AppliesOrIsRejected()
    {
        await using WalrusBroker broker =
            await WalrusBroker.StartAsync(new() { AdminPassword = Password, Users = [new("app", Password)], Topics = [new(Topic)] });
        using KafkaLine admin = await LogInAsync(broker.Address, "admin", Password);
        using KafkaLine app = await LogInAsync(broker.Address, "app", Password);

        (await CreateAsync("127.0.0.0/33", AclEntry.Deny)).ShouldBe(KafkaError.InvalidRequest);
        (await ProduceAfterAsync("10.0.0.0/8", AclEntry.Allow)).ShouldBe(KafkaError.TopicAuthorizationFailed);
        (await ProduceAfterAsync("127.0.0.0/8", AclEntry.Allow)).ShouldBe(KafkaError.None);
        (await ProduceAfterAsync("127.0.0.0/31", AclEntry.Deny)).ShouldBe(KafkaError.TopicAuthorizationFailed);

        async Task<KafkaError> CreateAsync(string host, sbyte permission) => (await CallAsync(
            admin,
            "CreateAcls",
            2,
            $"'acls':[{{'resource':2,'name':'orders','pattern':3,'principal':'User:app','host':'{host}','operation':4,"
                + $"'permission':{permission}}}]")).Error();

        async Task<KafkaError> ProduceAfterAsync(string host, sbyte permission)
        {
            (await CreateAsync(host, permission)).ShouldBe(KafkaError.None);
            return (await CallAsync(app, "Produce", 9, Produce(acks: 1))).Error();
        }
    }

    [Fact]
    public async Task FailedLogin_InTheAuditLog_NamesTheUser()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await using WalrusClient client =
            new(new WalrusClientOptions { Address = bench.Cluster.AddressOf(1), Security = new() { User = "app", Password = Password } });

        await Should.ThrowAsync<WalrusException>(() => client.ClusterAsync());

        bench.TakeAudit().ShouldContain(line => line.EndsWith("(user 'app')", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Client_WithACertificateOfAnotherAuthority_IsServedOnlyWithItsPassword()
    {
        using TempDirectory folder = new();
        await WalrusCli.RunAsync("certs", "new", folder.File("ours"), "--node", "1=localhost");
        await WalrusCli.RunAsync("certs", "new", folder.File("other"), "--node", "1=localhost");
        await WalrusCli.RunAsync("certs", "client", folder.File("other"), "admin");
        await using WalrusBroker broker =
            await WalrusBroker.StartAsync(new() { AdminPassword = Password, CertificatesDirectory = folder.File("ours/node-1") });
        ClientSecurity foreign = new ClientSecurity { UseTls = true }
            .WithFiles(folder.File("ours/ca.crt"), folder.File("other/client-admin.crt"), folder.File("other/client-admin.key"));
        await using WalrusClient withPassword =
            new(new WalrusClientOptions { Address = broker.Address, Security = foreign with { User = "admin", Password = Password } });
        await using WalrusClient without = new(new WalrusClientOptions { Address = broker.Address, Security = foreign });

        (await withPassword.AccessAsync()).Mode.ShouldBe("required");
        (await Should.ThrowAsync<WalrusException>(() => without.AccessAsync())).Message.ShouldContain(AccessErrors.LogIn);
    }

    [Fact]
    public async Task MinInSyncReplicas_AboveWhatAcknowledgesAWrite_IsRejected()
    {
        await using Workbench bench = await Workbench.StartAsync(nodes: 3);

        await ShouldRejectAsync("topics create orders min.insync.replicas=3", "set min.insync.replicas=2");
        await ShouldRejectAsync("topics create orders min.insync.replicas=2 acks=leader", "acks=quorum");
        (await CreateAsync(replicas: 3)).ShouldBe(KafkaError.InvalidConfig);
        (await CreateAsync(replicas: 1)).ShouldBe(KafkaError.None); // As in Kafka, the replica count caps it.
        await ShouldRejectAsync("topics configure kafka replication_factor=3", "2 of 3 replicas");
        await bench.CliAsync("topics create orders min.insync.replicas=2");
        await ShouldRejectAsync("topics configure orders min.insync.replicas=3", "2 of 3 replicas");
        string reassignment = "'mayChangeFactor':true,'topics':[{'name':'kafka','partitions':[{'index':0,'replicas':[1,2,3]}]}]";
        (await bench.Cluster.CallAsync(1, "AlterPartitionReassignments", 1, reassignment)).Error()
            .ShouldBe(KafkaError.InvalidReplicationFactor);

        (await ValueAsync("'type':2,'name':'orders','keys':['min.insync.replicas']")).ShouldBe("2");
        (await ValueAsync("'type':4,'name':'1','keys':['advertised.listeners']")).ShouldBe($"PLAINTEXT://{bench.Cluster.AddressOf(1)}");

        async Task ShouldRejectAsync(string command, string fix) => (await bench.CliAsync(command, code: 1)).ShouldContain(fix);

        async Task<KafkaError> CreateAsync(int replicas)
        {
            const string Configs = "'configs':[{'name':'min.insync.replicas','value':'3'}]";
            string topic = $"{{'name':'kafka','partitions':1,'replicas':{replicas},{Configs}}}";
            return (await bench.Cluster.CallAsync(1, "CreateTopics", 5, $"'timeout':30000,'topics':[{topic}]")).Error();
        }

        async Task<string?> ValueAsync(string resource) =>
            (string?)(await bench.Cluster.CallAsync(1, "DescribeConfigs", 4, $"'resources':[{{{resource}}}]"))
                ["results"]![0]!["configs"]![0]!["value"];
    }

    [Fact]
    public async Task Produce_OfARecordOlderThanTheTopicAllows_IsRejected()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.CliAsync("topics create orders message.timestamp.before.max.ms=3600000");
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(
            new ProducerConfig { BootstrapServers = bench.Cluster.BootstrapServers }).Build();

        await producer.ProduceAsync(Topic, new() { Value = "now" });

        (await Should.ThrowAsync<KafkaException>(() =>
            producer.ProduceAsync(Topic, new() { Value = "old", Timestamp = new(DateTime.UtcNow.AddHours(-2)) })))
            .Error.Code.ShouldBe(ErrorCode.InvalidTimestamp);
    }

    [Fact]
    public async Task Quota_ForAUserWithoutAPasswordThatAlsoRemovesOtherKinds_IsSet()
    {
        await using Workbench bench = await Workbench.StartAsync();
        long rate = BitConverter.DoubleToInt64Bits(5000);
        string changes = $"'changes':[{{'key':'producer_byte_rate','value':{rate}}},{{'key':'request_percentage','remove':true}}]";

        JsonNode response = await bench.Cluster.CallAsync(
            1, "AlterClientQuotas", 1, $"'entries':[{{'entity':[{{'type':'user','name':'app'}}],{changes}}}]");

        response.Error().ShouldBe(KafkaError.None);
        (await bench.Client.AccessAsync()).Users.ShouldHaveSingleItem().SentBytesMax.ShouldBe(5000);
    }

    [Fact]
    public async Task SendOffsets_OfAnAssignedConsumerWithTheConsumerProtocol_CommitsEachTime()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { Topics = [new(Topic)] });
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(
            new ConsumerConfig
            {
                BootstrapServers = bench.Cluster.BootstrapServers,
                GroupId = "billing",
                GroupProtocol = Confluent.Kafka.GroupProtocol.Consumer,
            }).Build();
        consumer.Assign(new TopicPartition(Topic, 0));
        using IProducer<string, string> producer = Transactions.Payments.Start(bench.Cluster.BootstrapServers);

        foreach (int offset in (int[])[1, 2])
        {
            producer.BeginTransaction();
            producer.SendOffsetsToTransaction([new(Topic, 0, offset)], consumer.ConsumerGroupMetadata, Wait.Timeout);
            producer.CommitTransaction();
        }

        consumer.Committed([new TopicPartition(Topic, 0)], Wait.Timeout).ShouldHaveSingleItem().Offset.Value.ShouldBe(2);
    }

    private static WalrusClient Connect(WalrusBroker broker, string user, string password) =>
        new(new WalrusClientOptions { Address = broker.Address, Security = new() { User = user, Password = password } });
}
