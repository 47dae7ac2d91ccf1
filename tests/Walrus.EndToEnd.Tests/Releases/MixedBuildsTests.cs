using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Nodes of a release and of this build in one cluster, under load: an upgrade node by node, the way back, and the level that ends it.
/// </summary>
public abstract class MixedBuildsTests(OlderBuild older)
{
    protected const string Topic = "events";
    protected const string Group = "billing";

    /// <summary>Which nodes change, one at a time: from all old to all new through every mixture.</summary>
    private static readonly int[] Changes = [1, 2, 1, 3, 2, 1, 2];

    protected OlderBuild Older => older;

    protected string OlderProgram => older.Program;

    [Fact]
    public Task Nodes_OfTwoBuilds_WorkTogetherInEachMixture_UntilTheLevelRises() => SwitchBuildsUnderLoadAsync(Changes);

    [Fact]
    public Task Cluster_UpgradedRolledBackAndUpgradedUnderLoad_LosesNothing() => SwitchBuildsUnderLoadAsync([1, 2, 3, 3, 2, 1, 1, 2, 3]);

    /// <summary>Restarts each of <paramref name="nodes"/> with the other build, and then raises the format level.</summary>
    private async Task SwitchBuildsUnderLoadAsync(int[] nodes)
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => settings with { Program = older.Program, SegmentEntries = 100 });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, 3);
        }

        await cluster.StrongAsync();
        await using Writing writing = Writing.Start(cluster, Topic, [[1, 2, 3], [2, 3, 1], [3, 1, 2]], partitions: 3);
        DeliveryLedger ledger = new();
        using CancellationTokenSource stop = new();
        Task working = Task.WhenAll(
            Enumerable.Range(0, 3).Select(first =>
                Task.Run(() => new GroupWorker(cluster, writing.History, (Topic, Group), first, ledger).RunAsync(stop.Token))));

        await MovesOnAsync(cluster, writing, ledger, "all are old");
        foreach (int node in nodes)
        {
            (await cluster.StopAsync(node)).ShouldBe(0);
            cluster.Configure(node, settings => settings with { Program = settings.Program is null ? older.Program : null });
            await cluster.RestartAsync(node);
            await cluster.StrongAsync();
            await MovesOnAsync(
                cluster,
                writing,
                ledger,
                string.Join(' ', cluster.Running.Select(each => cluster.SettingsOf(each).Program is null ? "new" : "old")));
        }

        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            await talk.DoAsync($"LEVEL {FormatLevel.Newest.Value}");
        }

        await MovesOnAsync(cluster, writing, ledger, "the level has risen");
        if (older.Level < FormatLevel.Newest)
        {
            await RefusesAsync(cluster, 3);
            await NodeStarts.ComplainsAsync(
                cluster.StrangerOf(member: 1, node: 4) with { Program = older.Program },
                $"the cluster is at level {FormatLevel.Newest.Value}",
                "install a newer release there");
            await MovesOnAsync(cluster, writing, ledger, "old nodes were refused");
        }
        else
        {
            await SwitchAsync(cluster, 3, older.Program);
            await cluster.StrongAsync();
            await MovesOnAsync(cluster, writing, ledger, "a release of the same format level has rejoined");
        }

        await writing.StopAsync();
        await stop.CancelAsync();
        await working;
        await writing.VerifyAsync();
    }

    /// <summary>docs/upgrades.md, step by step: all nodes go to the new build, back, and to the new one for good.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Cluster_ThatGoesBackToTheBuildBefore_HasEverything_UntilTheLevelRises(int nodes)
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(nodes, settings => settings with { Program = older.Program, SegmentEntries = 20 });
        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            await talk.DoAsync($"REGISTER {Topic}");
        }

        int written = 0;
        foreach (string? program in (string?[])[older.Program, null, older.Program, null])
        {
            foreach (int node in cluster.Running.Where(node => cluster.SettingsOf(node).Program != program).ToArray())
            {
                (await cluster.StopAsync(node)).ShouldBe(0);
                cluster.Configure(node, settings => settings with { Program = program });
                await cluster.RestartAsync(node);
                // The build before says of a lone broker that copies are lacking.
                await (nodes > 1 ? cluster.StrongAsync() : Task.CompletedTask);
            }

            written = await GoesOnAsync(cluster, written);
        }

        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            await talk.DoAsync($"LEVEL {FormatLevel.Newest.Value}");
        }

        written = await GoesOnAsync(cluster, written);
        if (older.Level < FormatLevel.Newest)
        {
            await RefusesAsync(cluster, nodes);
        }
        else
        {
            await SwitchAsync(cluster, nodes, older.Program);
            await cluster.StrongAsync();
            await GoesOnAsync(cluster, written);
        }
    }

    protected async Task UpgradeUnderKafkaTrafficAsync()
    {
        const int segmentEntries = 10;
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => settings with { Program = OlderProgram, SegmentEntries = segmentEntries });
        await cluster.StrongAsync();
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, KafkaTraffic.Partitions);
        }

        await using ConfluentTraffic traffic = new(string.Join(',', cluster.Running.Select(cluster.ClientAddress)), Topic);
        foreach (int node in cluster.Running)
        {
            await traffic.FlowAsync(2 * segmentEntries);
            await SwitchAsync(cluster, node, program: null);
            await cluster.StrongAsync();
        }

        await traffic.FlowAsync(2 * segmentEntries);
        await WalrusCli.RunAsync("cluster", "level", $"{FormatLevel.Newest}", "--addr", cluster.ClientAddress(1));
        await traffic.FlowAsync(2 * segmentEntries);
        await traffic.FinishAsync();
        traffic.Ledger.Faults.ShouldBeEmpty($"{traffic.Log}\n{cluster.Logs}");
    }

    protected async Task UpgradeWithUnfinishedJobsAsync()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => settings with { Program = OlderProgram, SegmentEntries = 100 });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, 3);
        }

        await cluster.StrongAsync();
        await using Writing load = Writing.Start(cluster, Topic, [[1, 2, 3], [2, 3, 1], [3, 1, 2]], partitions: 3);
        await using UnfinishedJobs jobs = new(string.Join(',', cluster.Running.Select(cluster.ClientAddress)));
        await jobs.StartAsync();
        await jobs.AddRoundAsync();

        foreach (string? program in (string?[])[null, OlderProgram, null])
        {
            foreach (int node in cluster.Running)
            {
                await SwitchAsync(cluster, node, program);
                await cluster.StrongAsync();
                await load.MoreAsync(60);
                await jobs.AddRoundAsync();
            }
        }

        await WalrusCli.RunAsync("cluster", "level", $"{FormatLevel.Newest}", "--addr", cluster.ClientAddress(1));
        await jobs.AddRoundAsync();

        await jobs.FinishAsync();
        await load.StopAsync();
        await load.VerifyAsync();
    }

    private protected static async Task SwitchAsync(TestCluster cluster, int node, string? program)
    {
        (await cluster.StopAsync(node)).ShouldBe(0);
        cluster.Configure(node, settings => settings with { Program = program });
        await cluster.RestartAsync(node);
    }

    /// <summary>Entries, the shared cursor and a group are where they were; some more of each. The number of entries by now.</summary>
    private static async Task<int> GoesOnAsync(TestCluster cluster, int written)
    {
        const int some = 30;
        using StoreTalk talk = await StoreTalk.ConnectAsync(cluster);
        for (int number = written; number < written + some; number++)
        {
            await talk.DoAsync($"PUT {Topic} entry {number}");
            (await talk.DoAsync($"GET {Topic}")).ShouldBe($"OK entry {number}");
            (await talk.DoAsync($"TAKE {Topic} {Group}")).ShouldContain($"entry {number}\n");
        }

        (await talk.AskAsync($"FETCH* {Topic} 0"))!.ShouldContain("entry 0");
        return written + some;
    }

    /// <summary>A node that comes back with the old build says why it cannot, and comes back with the new one.</summary>
    private async Task RefusesAsync(TestCluster cluster, int node)
    {
        await cluster.StopAsync(node);
        NodeSettings present = cluster.SettingsOf(node);
        await using (ChildProcess old = NodeProcess.Launch(present with { Program = older.Program }))
        {
            Finished refused = await old.FinishAsync();
            refused.ExitCode.ShouldBe(1, refused.Errors);
            refused.Errors.ShouldMatch("a format version that this program does not know|an unsupported format version");
        }

        await cluster.RestartAsync(node);
        await cluster.StrongAsync();
    }

    /// <summary>Entries are written through every node, and acknowledged by consumers.</summary>
    private static async Task MovesOnAsync(TestCluster cluster, Writing writing, DeliveryLedger ledger, string when)
    {
        int before = ledger.Count;
        await writing.MoreAsync(60);
        await Wait.UntilAsync(
            () => Task.FromResult(ledger.Count >= before + 60),
            $"more than {before} entries are acknowledged when {when}",
            () => cluster.Logs);
    }
}
