using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Faults;

/// <summary>Nodes whose clocks on the wall are wrong, one after the other: by a week, by a year, backwards.</summary>
public sealed class ClockTests : IDisposable
{
    private const string Topic = "events";

    private static readonly TimeSpan[] Errors = [TimeSpan.FromDays(8), TimeSpan.FromDays(-365), TimeSpan.FromDays(365)];

    private readonly WallClock[] _clocks = WallClock.Missing is null ? [new(), new(), new()] : [];

    public void Dispose() => Array.ForEach(_clocks, clock => clock.Dispose());

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Clocks_ThatStepUnderLoad_ChangeNothingThatClientsSee()
    {
        Skip.IfMissing(WallClock.Missing);
        await using TestCluster cluster = await StartAsync();
        await using Writing writing = Writing.Start(cluster, Topic, [[1, 2, 3], [2, 3, 1]], partitions: 2);
        DeliveryLedger ledger = new();
        SequenceSet taken = new(writing.Ledgers);
        using CancellationTokenSource stop = new();
        await using SharedConsumer consumer = new(cluster, writing.History, Topic, 1, taken);
        Task working = Task.WhenAll(
            Task.Run(() => new GroupWorker(cluster, writing.History, (Topic, "billing"), 0, ledger).RunAsync(stop.Token)),
            Task.Run(() => consumer.RunAsync(() => false, stop.Token)));
        foreach ((WallClock clock, TimeSpan error) in _clocks.Zip(Errors))
        {
            await MovesOnAsync(cluster, writing, ledger, taken);
            clock.Ahead = error;
            await MovesOnAsync(cluster, writing, ledger, taken);
            clock.Ahead = TimeSpan.Zero;
        }

        await MovesOnAsync(cluster, writing, ledger, taken);
        await writing.StopAsync();
        await stop.CancelAsync();
        await working;
        await writing.VerifyAsync();
    }

    /// <summary>
    /// Each node in turn loses its packets to and from the others while its clock is wrong. Writers, a producer, workers of a group and a
    /// consumer of the shared cursor reach it all the time.
    /// </summary>
    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Nodes_CutOffInTheirNamespacesWhileTheirClocksStep_LeaveOneHistory()
    {
        Skip.IfMissing(WallClock.Missing);
        using NodeNetwork? network = NodeNetwork.TryCreate(3, out string reason);
        Assert.SkipWhen(network is null, reason);
        await using TestCluster cluster = await StartAsync(network.Place);
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "payments", 2);
        await using WalrusProducer producer = new(
            new WalrusProducerOptions { Servers = [.. cluster.Running.Select(node => ServerAddress.Parse(cluster.ClientAddress(node)))] });
        await using Writing writing = Writing.Start(cluster, Topic, [[1], [2], [3]], partitions: 2);
        OnceLedger once = new("payments", 2);
        DeliveryLedger ledger = new();
        SequenceSet taken = new(writing.Ledgers);
        using CancellationTokenSource stop = new();
        SharedConsumer[] consumers =
            [.. Enumerable.Range(0, 3).Select(first => new SharedConsumer(cluster, writing.History, Topic, first, taken))];
        Task working = Task.WhenAll(
        [
            once.RunAsync(producer, 8, stop.Token),
            .. cluster.Running.Select(node =>
                Task.Run(() =>
                    new GroupWorker(cluster, writing.History, (Topic, "billing"), node, ledger) { Node = node }.RunAsync(stop.Token))),
            .. consumers.Select(consumer => Task.Run(() => consumer.RunAsync(() => false, stop.Token))),
        ]);
        foreach (int node in cluster.Running)
        {
            await MovesOnAsync(cluster, writing, ledger, taken);
            cluster.LinksChange();
            network.Cut(node);
            _clocks[node - 1].Ahead = Errors[node - 1];
            int produced = once.Acknowledged;
            await MovesOnAsync(
                cluster, writing, ledger, taken, [.. cluster.Running.Where(other => other != node).Select(static other => other - 1)]);
            await Wait.UntilAsync(() => Task.FromResult(once.Acknowledged >= produced + 50), "the producer goes on", () => cluster.Logs);
            cluster.LinksChange();
            network.Heal(node);
            await cluster.StrongAsync();
            await MovesOnAsync(cluster, writing, ledger, taken);
            _clocks[node - 1].Ahead = TimeSpan.Zero;
        }

        await writing.StopAsync();
        await stop.CancelAsync();
        await working;
        await Task.WhenAll(consumers.Select(static consumer => consumer.DisposeAsync().AsTask()));
        await writing.VerifyAsync();
        once.Failed.ShouldBeEmpty();
        await once.VerifyAsync(cluster, 2);
    }

    /// <summary>
    /// Which node decides what is too old is not known here, so each clock is wrong once. Entries of another topic, which keeps them for
    /// two seconds, go meanwhile.
    /// </summary>
    [Theory]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    [InlineData(8)]
    [InlineData(365)]
    [InlineData(-365)]
    public async Task Retention_WhileOneClockAfterAnotherIsWrong_KeepsWhatIsYoungAndGivesUpWhatIsOld(int daysAhead)
    {
        Skip.IfMissing(WallClock.Missing);
        await using TestCluster cluster = await StartAsync();
        await using WalrusClient client = cluster[1].Connect();
        await client.ConfigureAsync(Topic, new SettingsPatch { RetentionAge = new(TimeSpan.FromDays(7)), SegmentEntries = new(5) });
        await cluster.RegisterAsync(client, "brief");
        await client.ConfigureAsync("brief", new SettingsPatch { RetentionAge = new(TimeSpan.FromSeconds(2)), SegmentEntries = new(5) });
        await using Writing writing = Writing.Start(cluster, Topic, [[1, 2, 3]], partitions: 2);
        int put = 0;
        foreach (WallClock clock in _clocks)
        {
            await writing.MoreAsync(50);
            await client.PutAsync("brief", "before the step");
            clock.Ahead = TimeSpan.FromDays(daysAhead);
            await client.PutAsync("brief", "after the step");
            put += 2;

            // That they are gone also shows that retention has looked at the other topic while the clock was wrong.
            await Wait.UntilAsync(
                async () => (await client.StateAsync("brief")).Partitions[0].StartOffset == put,
                "what is too old is given up",
                () => cluster.Logs);
            clock.Ahead = TimeSpan.Zero;
        }

        await writing.StopAsync();
        (await client.StateAsync(Topic)).Partitions.ShouldAllBe(partition => partition.StartOffset == 0);
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Entries_OfAClockThatWasAhead_HoldBackNothingThatIsTooOld()
    {
        Skip.IfMissing(WallClock.Missing);
        await using TestCluster cluster = await StartAsync(1);
        await using WalrusClient client = cluster[1].Connect();
        await client.ConfigureAsync(Topic, new SettingsPatch { RetentionAge = new(TimeSpan.FromSeconds(2)), SegmentEntries = new(5) });
        _clocks[0].Ahead = Errors[2];
        for (int i = 0; i < 20; i++)
        {
            await client.PutAsync(Topic, $"early {i}");
        }

        _clocks[0].Ahead = TimeSpan.Zero;
        await Wait.UntilAsync(
            async () =>
            {
                await client.PutAsync(Topic, "later");
                return (await client.StateAsync(Topic)).Partitions.All(partition => partition.StartOffset > 10);
            },
            "what is too old is given up",
            () => cluster.Logs);
    }

    [Theory]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    [InlineData("kept", -365)]
    [InlineData("expired", 365)]
    public async Task TieredSegment_WhoseOnlyReplicaHasAWrongClock_ExpiresByItsRealAge(string affected, int daysAhead)
    {
        Skip.IfMissing(WallClock.Missing);
        using TempDirectory bucket = new();
        await using TestCluster cluster = await StartAsync(settings => settings with { Flags = ["--tier", bucket.Path] });
        await using WalrusClient client = cluster[1].Connect();
        SettingsPatch tiered = new SettingsPatch { ReplicationFactor = new(1), SegmentEntries = new(1) }
            .WithConfig("remote.storage.enable", "true").WithConfig("local.retention.bytes", "0");
        await client.CreateTopicAsync("kept", settings: tiered);
        await client.CreateTopicAsync("expired", settings: tiered);
        _clocks[(await FirstReplicasAsync(affected)).Single() - 1].Ahead = TimeSpan.FromDays(daysAhead);
        foreach (string topic in (string[])["kept", "expired"])
        {
            await client.PutAsync(topic, "record");
            await Wait.UntilAsync(async () => await FirstReplicasAsync(topic) is [], $"{topic} is only in the bucket", () => cluster.Logs);
        }

        await client.ConfigureAsync("kept", new SettingsPatch { RetentionAge = new(TimeSpan.FromDays(7)) });
        await client.ConfigureAsync("expired", new SettingsPatch { RetentionAge = new(TimeSpan.FromMilliseconds(1)) });

        // The scan that trims one topic has also seen the other's retention.
        await Wait.UntilAsync(async () => await StartOfAsync("expired") == 1, "the expired segment is deleted", () => cluster.Logs);
        (await StartOfAsync("kept")).ShouldBe(0);

        async Task<IReadOnlyList<long>> FirstReplicasAsync(string topic) =>
            (await client.DescribeAsync(topic)).Partitions[0].Segments[0].Replicas;

        async Task<long> StartOfAsync(string topic) => (await client.StateAsync(topic)).Partitions[0].StartOffset;
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task TieredCluster_OneClockIsBehind_LogsAWarning()
    {
        Skip.IfMissing(WallClock.Missing);
        using TempDirectory bucket = new();
        await using TestCluster cluster = await StartAsync(settings => settings with { Flags = ["--tier", bucket.Path] });
        await using WalrusClient client = cluster[1].Connect();
        await client.CreateTopicAsync("tiered", settings: new SettingsPatch().WithConfig("remote.storage.enable", "true"));

        _clocks[1].Ahead = TimeSpan.FromHours(-5.5);

        await Wait.UntilAsync(
            () => Task.FromResult(IsLogged(other: 1) || IsLogged(other: 3)),
            "the skew is logged",
            () => cluster.Logs);

        bool IsLogged(int other) => cluster.Logs.Contains($"nodes 2 and {other} differ by at least 5 h", StringComparison.Ordinal);
    }

    private Task<TestCluster> StartAsync(int nodes = 3) => StartAsync(static settings => settings, nodes);

    private async Task<TestCluster> StartAsync(Func<NodeSettings, NodeSettings> place, int nodes = 3)
    {
        TestCluster cluster =
            await TestCluster.StartAsync(nodes, settings => place(settings) with { Variables = _clocks[settings.NodeId - 1].Variables });
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, Topic, 2);
        if (nodes > 1)
        {
            await cluster.StrongAsync();
        }

        return cluster;
    }

    /// <summary>Entries are written, acknowledged by a group, and taken.</summary>
    private static async Task MovesOnAsync(
        TestCluster cluster, Writing writing, DeliveryLedger ledger, SequenceSet taken, params int[] writers)
    {
        (int acknowledged, int given) = (ledger.Count, taken.Count);
        await writing.MoreAsync(50, writers);
        await Wait.UntilAsync(
            () => Task.FromResult(ledger.Count >= acknowledged + 50 && taken.Count >= given + 50),
            "entries are acknowledged and taken",
            () => cluster.Logs);
    }
}
