using Walrus.Testing;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Each share consumer works a queue, before and after a failover.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka-matrix")]
[Collection(nameof(Matrix))]
public sealed class ClientMatrixQueueTests(ITestOutputHelper output)
{
    public static TheoryData<string> Clients => ["franz-go", "librdkafka"];

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task ShareConsumer_ThroughAFailover_FinishesEachJobAsOnKafka(string client)
    {
        await using WalrusCluster cluster = new();
        await CheckAsync(client, cluster);
    }

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task ShareConsumer_OnApacheKafka_MeetsTheSameExpectations(string client)
    {
        Skip.IfMissing(ShareProgram.Missing);
        await using ApacheKafka cluster = new(3);
        await CheckAsync(client, cluster);
    }

    private async Task CheckAsync(string client, IMatrixCluster cluster)
    {
        string? missing = client == "franz-go" ? DriverPrograms.GoMissing : DriverPrograms.PythonMissing;
        Skip.IfMissing(missing);
        using TempDirectory folder = new();
        await using ProcessDriver driver = client == "franz-go"
            ? new ProcessDriver(await DriverPrograms.BuildGoAsync(folder.Path), client)
            : DriverPrograms.StartLibrdkafka();
        await cluster.StartAsync();
        QueueRun queue = new(cluster, driver);
        await queue.StartAsync();

        IReadOnlyList<string> healthy = await queue.FinishJobsAsync();
        await queue.KillLeaderAsync();
        await queue.FinishJobsAsync();

        output.WriteLine($"{client} {driver.Version} handled {driver.Jobs.Count} deliveries");
        foreach (string job in healthy)
        {
            IEnumerable<JobDelivery> expected =
                Enumerable.Range(1, QueueRun.DeliveriesOf(job)).Select(count => new JobDelivery(job, count, IsConfirmed: true));
            driver.Jobs.Where(delivery => delivery.Job == job).ShouldBe(expected, driver.Log);
        }
    }
}
