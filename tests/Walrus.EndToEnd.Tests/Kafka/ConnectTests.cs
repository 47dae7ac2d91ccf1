using System.Net.Http.Json;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka;

[Trait("Run", "long")]
[Trait("Part", "kafka-java")]
public sealed class ConnectTests
{
    private static readonly string? Libs = Environment.GetEnvironmentVariable("KAFKA_LIBS");

    private static string ClassPath => $"{Path.Combine(Libs!, "*")}{Path.PathSeparator}classes";

    [Fact]
    public async Task DistributedWorker_AfterItAndANodeAreKilled_CopiesEachRecordOnce()
    {
        Assert.SkipWhen(string.IsNullOrEmpty(Libs), "set KAFKA_LIBS to the libs directory of Apache Kafka 4");
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await PrepareAsync(cluster);
        await using (ChildProcess first = StartWorker(cluster))
        {
            string listening = await first.Errors.FindAsync(line => line.Contains("REST server listening at", StringComparison.Ordinal));
            await first.Errors.FindAsync(line => line.Contains("Kafka Connect started", StringComparison.Ordinal));
            await first.Errors.FindAsync(line => line.Contains("Session key updated", StringComparison.Ordinal));
            using HttpClient http = new() { BaseAddress = new Uri(listening.Split(' ')[^1]) };
            foreach (string name in (string[])["Sink", "Source"])
            {
                Dictionary<string, string> config = new() { ["connector.class"] = $"Numbers${name}", ["topics"] = "numbers" };
                (await http.PutAsJsonAsync($"connectors/{name}/config", config)).EnsureSuccessStatusCode();
            }

            await first.Output.FindAsync(line => line == "number 50");
        }

        int goal = (await ReadAsync()).Length + 50;
        await cluster.KillAsync(1);
        await using ChildProcess second = StartWorker(cluster);
        await second.Output.FindAsync(line => line == $"number {goal}");

        (await ReadAsync()).Take(goal).ShouldBe(Enumerable.Range(1, goal).Select(number => $"{number}"));

        async Task<string[]> ReadAsync() =>
            (await WalrusCli.RunAsync("consume", "numbers", "--addr", cluster.ClientAddress(2))).Split('\n');
    }

    private static async Task PrepareAsync(TestCluster cluster)
    {
        await using ChildProcess javac =
            ChildProcess.Start("javac", ["-cp", ClassPath, "-d", "classes", InstalledClients.ProgramOf("Numbers.java")], cluster.Folder);
        Finished compiled = await javac.FinishAsync();
        File.Exists(Path.Combine(cluster.Folder, "classes", "Numbers.class")).ShouldBeTrue(compiled.Errors);
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder, "worker.properties"), $"""
            bootstrap.servers={string.Join(',', cluster.Running.Select(cluster.ClientAddress))}
            listeners=http://127.0.0.1:0
            group.id=connect
            config.storage.topic=connect-configs
            offset.storage.topic=connect-offsets
            status.storage.topic=connect-status
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            exactly.once.source.support=enabled
            consumer.isolation.level=read_committed
            consumer.session.timeout.ms=10000
            """);
    }

    private static ChildProcess StartWorker(TestCluster cluster) => ChildProcess.Start(
        "java",
        ["-Xmx384m", "-XX:TieredStopAtLevel=1", "-cp", ClassPath, "org.apache.kafka.connect.cli.ConnectDistributed", "worker.properties"],
        cluster.Folder);
}
