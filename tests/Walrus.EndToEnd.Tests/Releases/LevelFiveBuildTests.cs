using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kubernetes;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Protocol;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
[Trait("Part", "releases")]
public sealed class LevelFiveBuildTests(LevelFiveBuild older) : MixedBuildsTests(older), IClassFixture<LevelFiveBuild>
{
    [Fact]
    [Trait("Gate", "yes")]
    public async Task Data_WrittenByThisBuildAtLevelFive_SurvivesARollback()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(1, settings => LevelFiveData.Settings(settings) with { Program = OlderProgram });
        await SwitchAsync(cluster, 1, program: null);
        await LevelFiveData.WriteAsync(cluster);

        await SwitchAsync(cluster, 1, OlderProgram);

        await LevelFiveData.CheckStoreAsync(cluster);
    }

    [Fact]
    public Task UnfinishedJobs_ThroughAnUpgradeARollbackAndAnotherUpgradeUnderLoad_AllRunAtTheNewLevel() =>
        UpgradeWithUnfinishedJobsAsync();

    [Fact]
    public Task KafkaTraffic_ThroughRolloversInARollingUpgrade_LosesAndRepeatsNothing() => UpgradeUnderKafkaTrafficAsync();

    [Fact]
    public async Task ChartProbe_OfAWipedNodeAmongReleasedOnes_PassesOnlyWithItsReplicas()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => settings with { Program = OlderProgram, SegmentEntries = 10 });
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "archive");
        DescriptionDocument topic = await client.DescribeAsync("archive");
        await using Writing archive = Writing.Start(cluster, "archive", [[1]], bytes: 50_000);
        await archive.MoreAsync(120);
        await archive.StopAsync();
        await cluster.StopAsync(3);
        cluster.DeleteDirectory(3);

        cluster.Configure(3, static settings => settings with { Program = null, Flags = ["--repair-rate", "1048576"] });
        await cluster.RestartAsync(3);
        await ChartProbe.WaitForBudgetAsync(cluster);

        await cluster.KillAsync(1, 2, 3);
        StoreFiles store = await StoreFiles.InspectAsync(cluster.SettingsOf(3).DataDirectory);
        store.EntriesOfTopics($"__seg.{topic.Id}.").ShouldBe(archive.Ledgers[0].Acknowledged);
    }

    [Fact]
    public async Task TypedClient_CompiledAgainstTheRelease_BehavesTheSameWithTheseLibraries()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        ReleasedProgram released = await ReleasedProgram.PublishAsync(Older, "TypedClient.cs", Path.Combine(cluster.Folder, "released"));
        ReleasedProgram mixed = released.WithTheseLibraries(Path.Combine(cluster.Folder, "mixed"));

        await CheckFakesAsync(released);
        await CheckFakesAsync(mixed);

        // All rounds share the topics and the groups, as successive deployments do.
        await CheckRoundAsync("ann", producer: released, consumer: released);
        await CheckRoundAsync("bob", producer: mixed, consumer: released);
        await mixed.RunUntilLoggedAsync(cluster, "needs brokers of release 0.4", "consume", "bob");
        await SwitchAsync(cluster, 1, program: null);
        await CheckRoundAsync("cy", producer: released, consumer: mixed);
        await CheckRoundAsync("dee", producer: mixed, consumer: released);
        await CheckRoundAsync("eve", producer: mixed, consumer: mixed);

        async Task CheckFakesAsync(ReleasedProgram program) => (await program.RunAsync(cluster, "fakes", "zoe")).ShouldBe("""
            produced orders zoe OrderPlaced
            produced orders zoe OrderPlaced
            produced orders zoe anonymous
            produced orders zoe IShopEvent
            produced payments zoe Money
            produced notes zoe String
            handler: Rejected, no quantity
            received: 1 NOK, Accepted
            processed: fake
            read: fake
            """.ReplaceLineEndings("\n"));

        async Task CheckRoundAsync(string customer, ReleasedProgram producer, ReleasedProgram consumer)
        {
            await producer.RunAsync(cluster, "produce", customer);
            (await consumer.RunAsync(cluster, "consume", customer)).ShouldBe($$"""
                handled: {{customer}} 2 herrings, attempt 1, source web
                handled: {{customer}} 2 herrings, attempt 2, source web
                handled: {{customer}} 0 clams, attempt 1, source none
                handled: {{customer}} 3 shrimps, attempt 1, source none
                handled: {{customer}} 6 mussels, attempt 1, source none
                dead letter: clams, no quantity
                stored: {"item":"herrings","quantity":2,"shop":"Oslo"}
                stored: {"item":"clams","quantity":0,"shop":"Oslo"}
                stored: {"item":"shrimps","quantity":3}
                stored: {"$type":"shipped","item":"mussels","quantity":6,"shop":"Bergen"}
                stored: 12 EUR
                received: 12 EUR, Accepted
                processed: thanks, {{customer}}
                read: herrings clams shrimps mussels
                """.ReplaceLineEndings("\n"));
        }
    }
}
