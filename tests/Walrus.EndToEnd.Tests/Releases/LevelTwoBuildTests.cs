using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelTwoBuildTests(LevelTwoBuild older) : MixedBuildsTests(older), IClassFixture<LevelTwoBuild>
{
    [Fact]
    public async Task Backup_AtLevelTwo_WaitsForAnOpenTransactionAndWarns()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        await using WalrusClient client = cluster[1].Connect();
        await client.CreateTopicAsync(Topic);
        (string address, string backup) = (cluster.ClientAddress(1), Path.Combine(cluster.Folder, "backup"));
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = address, TransactionalId = "stuck", TransactionTimeoutMs = 20_000 }).Build();
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync(Topic, new Message<Null, string> { Value = "times out" });
        await client.PutAsync(Topic, "behind it");

        (await WalrusCli.RunAsync("backup", backup, "--json", "--addr", address)).ShouldMention("warnings", "level 3");

        await WalrusCli.RunAsync("restore", backup, Topic, "--as", "copy", "--addr", address);
        (await client.ReadAsync("copy", ReadFrom.Start).SingleAsync()).Data.Text.ShouldBe("behind it");
    }

    [Fact]
    public async Task ProtectedTopic_RestoredAtLevelTwo_CannotBeDeleted()
    {
        await using TestCluster source = await TestCluster.StartAsync(1);
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        (await cluster.StopAsync(1)).ShouldBe(0);
        cluster.Configure(1, settings => settings with { Program = null });
        await cluster.RestartAsync(1);
        (string address, string backup) = (cluster.ClientAddress(1), Path.Combine(source.Folder, "backup"));
        await WalrusCli.RunAsync("topics", "create", Topic, "deletion.protection=true", "--addr", source.ClientAddress(1));
        await WalrusCli.RunAsync("backup", backup, "--addr", source.ClientAddress(1));

        await WalrusCli.RunAsync("restore", backup, "--addr", address);

        (await WalrusCli.FailAsync("topics", "delete", Topic, "--addr", address)).ShouldMention("protected");
        (await WalrusCli.FailAsync("topics", "create", "new", "deletion.protection=true", "--addr", address)).ShouldMention("level 3");
    }

    [Fact]
    public async Task Data_WrittenByThisBuildAtLevelTwo_SurvivesARollback()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(1, settings => FeatureData.Settings(settings) with { Program = OlderProgram });
        await SwitchAsync(program: null);
        await FeatureData.WriteAsync(cluster);
        (await WalrusCli.FailAsync("cluster", "rotate-secret", "--addr", cluster.ClientAddress(1))).ShouldMention("format level");

        await SwitchAsync(OlderProgram);

        await FeatureData.CheckAsync(cluster);

        async Task SwitchAsync(string? program)
        {
            (await cluster.StopAsync(1)).ShouldBe(0);
            cluster.Configure(1, settings => settings with { Program = program });
            await cluster.RestartAsync(1);
        }
    }
}
