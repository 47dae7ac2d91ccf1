using Confluent.Kafka;
using Microsoft.VisualBasic.FileIO;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelTwoBuildTests(LevelTwoBuild older) : MixedBuildsTests(older), IClassFixture<LevelTwoBuild>
{
    [Theory]
    [InlineData("EmbeddedLog", "billing 0: two herrings")]
    [InlineData("InProcess", "Persisted at offset 0")]
    [InlineData("Client", "hello again")]
    public async Task Sample_CompiledAgainstTheRelease_RunsWithTheseLibraries(string sample, string lastLine)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        (string released, string mixed) = (Path.Combine(cluster.Folder, "released"), Path.Combine(cluster.Folder, "mixed"));
        string assembly = $"Walrus.Samples.{sample}.dll";
        await Older.PublishAsync($"samples/{sample}", released);
        FileSystem.CopyDirectory(Path.GetDirectoryName(BuiltProgram.PathOf($"samples/{sample}", assembly))!, mixed);
        File.Copy(Path.Combine(released, assembly), Path.Combine(mixed, assembly), overwrite: true);

        await using ChildProcess program = ChildProcess.Start("dotnet", [assembly, cluster.ClientAddress(1)], mixed);

        (await program.WaitForExitAsync()).ShouldBe(0, program.Errors.Text);
        program.Output.Text.ShouldEndWith(lastLine);
    }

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
    public async Task Backup_WithQueueConfigs_IsRestoredAtLevelTwoOnlyByTopic()
    {
        await using TestCluster source = await TestCluster.StartAsync(1);
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        (string address, string backup) = (cluster.ClientAddress(1), Path.Combine(source.Folder, "backup"));
        await WalrusCli.RunAsync("groups", "config", Group, "share.delivery.count.limit=3", "--addr", source.ClientAddress(1));
        await WalrusCli.RunAsync("backup", backup, "--addr", source.ClientAddress(1));

        (await WalrusCli.FailAsync("restore", backup, "--addr", address)).ShouldMention("queues", "level 3");
        await WalrusCli.RunAsync("restore", backup, "logs", "--addr", address);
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
