using System.Net;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;
using static Walrus.EndToEnd.Tests.Kafka.Moving.CountingApplication;

namespace Walrus.EndToEnd.Tests.Kafka.Moving;

[Trait("Run", "long")]
[Trait("Part", "kafka-java")]
public sealed class MigrationTests(ITestOutputHelper output)
{
    private readonly CountingApplication _application = new();

    [Fact]
    public async Task Application_MovingFromKafkaWhileTheMirrorAndANodeAreKilled_OutputsEachInputOnce()
    {
        string? libs = Environment.GetEnvironmentVariable("KAFKA_LIBS");
        Assert.SkipWhen(string.IsNullOrEmpty(libs), "set KAFKA_LIBS to the libs directory of Apache Kafka 4");
        using TestAuthority authority = new("source");
        await using TestCluster target = await TestCluster.StartAsync(3);
        await using SecureKafka kafka = await SecureKafka.StartAsync(libs!, target.Folder, authority);

        await MoveAsync(kafka.Client, target);
    }

    [Fact]
    public async Task ShareGroup_MovingFromKafka_GetsExactlyItsUnfinishedJobs()
    {
        Skip.IfMissing(ShareProgram.Missing);
        using TestAuthority authority = new("source");
        await using TestCluster target = await TestCluster.StartAsync(1);
        await using SecureKafka kafka = await SecureKafka.StartAsync(ShareProgram.Libs, target.Folder, authority);
        await ShareProgram.CompileAsync(target.Folder);
        await using ChildProcess workers = ShareProgram.Start(target.Folder, kafka.PlainAddress, "leave");
        (await workers.FinishAsync()).ExitCode.ShouldBe(0, workers.Errors.Text);

        await PromoteAsync(kafka.Client, target, "*jobs");

        await using WalrusClient client = target[1].Connect();
        IReadOnlyList<Delivery> jobs = await client.ReceiveAsync("jobs", "workers").ToListAsync();
        jobs.Select(static job => job.Offset).Order().ShouldBe([1, 4, 5]);
        jobs.Single(static job => job.Offset == 1).Count.ShouldBeGreaterThan(1);
        (await client.GetGroupConfigsAsync("workers"))["errors.deadletterqueue.topic.name"].ShouldBe("dlq.jobs");
        using KafkaLine line = await KafkaLine.ConnectAsync(IPEndPoint.Parse(target.ClientAddress(1)));
        await line.SendAsync("OffsetFetch", 5, (JsonObject)JsonNode.Parse("""{"group":"billing","topics":null}""")!);
        $"{await line.ReceiveAsync()}".ShouldContain("done: 4");
    }

    [Fact]
    public async Task Application_MovingFromWalrusWhileTheMirrorAndANodeAreKilled_OutputsEachInputOnce()
    {
        await using TestCluster source = await TestCluster.StartAsync(3, static settings => settings with { SegmentEntries = 2_000 });
        await using TestCluster target = await TestCluster.StartAsync(3, static settings => settings with { SegmentEntries = 2_000 });

        await MoveAsync(ConfigOf(source), target);
    }

    [Fact]
    public async Task ForcedPromotion_AfterTheSourceIsLostUnderLoad_LeavesAPrefixOfEachPartition()
    {
        await using TestCluster source = await TestCluster.StartAsync(1);
        await using TestCluster target = await TestCluster.StartAsync(3);
        (ClientConfig from, ClientConfig to) = (ConfigOf(source), ConfigOf(target));
        await CreateTopicsAsync(from);
        await UnderLoadAsync(from, async () =>
        {
            await using ChildProcess mirror = await StartMirrorAsync(from, target, "run");
            await mirror.Errors.FindAsync(IsProgress);
            await using WalrusClient client = target[1].Connect();
            await Wait.UntilAsync(async () => (await client.StateAsync(Topics[1])).Partitions.All(static one => one.EndOffset > 1_000));

            // The source comes back afterwards, so that it can be compared, and so that the mirror has a chance to do harm.
            source[1].Send(Signal.Stop);
            await PromoteAsync(from, target, "--force");
            source[1].Send(Signal.Continue);
            await AdvanceAsync();
            (await mirror.WaitForExitAsync()).ShouldBe(0, mirror.Errors.Text);
        });

        foreach (string topic in Topics[..2])
        {
            var original = Read(from, topic).ToLookup(static record => record.Partition);
            var copy = Read(to, topic).ToLookup(static record => record.Partition);
            foreach (var partition in original)
            {
                copy[partition.Key].Count().ShouldBeInRange(1, partition.Count() - 1);
                copy[partition.Key].ShouldBe(partition.Take(copy[partition.Key].Count()));
            }
        }
    }

    private static ClientConfig ConfigOf(TestCluster cluster) =>
        new() { BootstrapServers = string.Join(',', cluster.Running.Select(cluster.ClientAddress)) };

    private static bool IsProgress(string line) => line == "caught up" || line.Contains("% copied", StringComparison.Ordinal);

    private static async Task<ChildProcess> StartMirrorAsync(ClientConfig source, TestCluster target, string verb, params string[] more)
    {
        string[] arguments = more is [['*', ..], ..] ? more : ["app-*", .. more];
        string file = Path.Combine(target.Folder, $"{Guid.NewGuid()}.properties");
        await File.WriteAllLinesAsync(file, source.Select(static property => $"{property.Key}={property.Value}"));
        string address = ConfigOf(target).BootstrapServers;
        return ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            ["mirror", verb, source.BootstrapServers, .. arguments, "--source-config", file, "--addr", address],
            target.Folder);
    }

    private static async Task PromoteAsync(ClientConfig source, TestCluster target, params string[] flags)
    {
        await using ChildProcess promote = await StartMirrorAsync(source, target, "promote", flags);
        (await promote.WaitForExitAsync()).ShouldBe(0, promote.Errors.Text);
    }

    private async Task MoveAsync(ClientConfig source, TestCluster target)
    {
        await CreateTopicsAsync(source);
        await using ChildProcess survivor = await StartMirrorAsync(source, target, "run");
        await using ChildProcess victim = await StartMirrorAsync(source, target, "run");
        await Task.WhenAll(survivor.Errors.FindAsync(IsProgress), victim.Errors.FindAsync(IsProgress));
        survivor.Send(Signal.Stop);
        await UnderLoadAsync(source, async () =>
        {
            await AdvanceAsync();
            await target.KillAsync(1);
            await AdvanceAsync();
            survivor.Send(Signal.Continue);
            await AdvanceAsync();
            victim.Kill();
            await target.RestartAsync(1);
            await AdvanceAsync();
        });

        await PromoteAsync(source, target);
        ClientConfig moved = ConfigOf(target);
        await _application.WriteInputsAsync(moved, new CancellationToken(canceled: true));
        await _application.ProcessAsync(moved, () => _application.Processed >= _application.Inputs).Soon();

        // The last commit returns before its markers are visible.
        await Wait.UntilAsync(() => Read(moved, Topics[1]).Count >= _application.Inputs);
        Read(moved, Topics[1]).Select(static record => $"{record.Key}:{record.Value}").Order(StringComparer.Ordinal).ShouldBe(
            Enumerable.Range(0, _application.Inputs).Select(static input => $"{input}:{(input / Keys) + 1}").Order(StringComparer.Ordinal));
        (await survivor.WaitForExitAsync()).ShouldBe(0, survivor.Errors.Text);
        output.WriteLine($"{_application.Inputs} inputs, downtime {_application.Downtime?.TotalSeconds:F1} s\n{survivor.Errors.Text}");
    }

    private async Task UnderLoadAsync(ClientConfig cluster, Func<Task> faults)
    {
        using CancellationTokenSource stop = new();
        Task[] load =
            [_application.WriteInputsAsync(cluster, stop.Token), _application.ProcessAsync(cluster, () => stop.IsCancellationRequested)];
        try
        {
            await faults();
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(load).Soon();
        }
    }

    private Task AdvanceAsync()
    {
        int goal = _application.Inputs + 5_000;
        return Wait.UntilAsync(() => _application.Processed >= goal);
    }
}
