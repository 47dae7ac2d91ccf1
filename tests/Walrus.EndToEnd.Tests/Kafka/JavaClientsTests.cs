using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>Runs Apache Kafka's Java clients against three nodes. Programs/Traffic.java checks the records.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka-java")]
public sealed class JavaClientsTests(ITestOutputHelper output)
{
    /// <summary>Longer than the broker's own timeouts, so that clients receive its errors.</summary>
    private static readonly TimeSpan OutageLength = TimeSpan.FromSeconds(12);

    [Fact]
    public async Task ProducerConsumerAndStreams_ThroughRolloversAKillAndALostMajority_LoseNothing()
    {
        string? libs = Environment.GetEnvironmentVariable("KAFKA_LIBS");
        Assert.SkipWhen(string.IsNullOrEmpty(libs), "set KAFKA_LIBS to the libs directory of Apache Kafka 4");
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { SegmentEntries = 50 });
        await cluster.CreateKafkaTopicAsync("numbers", partitions: 3, replicas: 3);
        await cluster.CreateKafkaTopicAsync("prefixes", partitions: 3, replicas: 3);
        await using WalrusClient admin = cluster[2].Connect();
        await using ChildProcess java = ChildProcess.Start(
            "java",
            [
                "-Xmx512m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", Path.Combine(libs, "*"),
                InstalledClients.ProgramOf("Traffic.java"), string.Join(',', cluster.Running.Select(cluster.ClientAddress)),
                "rollovers", "drains", "kill", "restart", "outage",
            ],
            cluster.Folder);
        try
        {
            await PassAsync("rollovers");
            (await admin.StateAsync("numbers")).Partitions.ShouldAllBe(partition => partition.CurrentSegment > 1);

            await cluster.MoveLeaderAsync("numbers");
            await cluster.MoveLeaderAsync("numbers");
            await PassAsync("drains");

            await cluster.KillAsync(1);
            await PassAsync("kill");
            await cluster.RestartAsync(1);
            await PassAsync("restart");

            await cluster.KillAsync(2, 3);
            await Task.Delay(OutageLength, TimeProvider.System);
            await cluster.RestartAsync(2, 3);
            await PassAsync("outage");
            (await java.WaitForExitAsync()).ShouldBe(0);
        }
        finally
        {
            output.WriteLine($"{java.Errors.Text}\n{java.Output.Text}");
        }

        async Task PassAsync(string checkpoint)
        {
            await File.WriteAllTextAsync(Path.Combine(cluster.Folder, checkpoint), "");
            await java.Output.FindAsync(line => line == $"passed {checkpoint}");
        }
    }
}
