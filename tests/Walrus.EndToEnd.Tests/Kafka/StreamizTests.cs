using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka;

[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class StreamizTests
{
    private const string Changelog = "count-words-changelog";
    private const int Lines = 500;

    [Fact]
    public async Task WordCount_WithoutItsStateFolder_RestoresFromTheCompactedChangelogWhileANodeIsKilled()
    {
        using TempDirectory folder = new();
        string program = await StandalonePrograms.BuildAsync("WordCount", folder.Path);
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.CreateKafkaTopicAsync("lines", partitions: 3, replicas: 3);
        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        using IProducer<string, string> producer =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true }).Build();
        await Task.WhenAll(Enumerable.Range(0, Lines).Select(line =>
            producer.ProduceAsync("lines", new() { Key = $"{line}", Value = line % 2 == 0 ? "herring and mussel" : "clam and herring" })));
        const string Counts = "and=500 clam=250 herring=500 mussel=250";
        await CountAsync("first", Counts, static () => Task.CompletedTask);

        await WalrusCli.RunAsync("topics", "compact", Changelog, "--addr", cluster.ClientAddress(2));
        await using WalrusClient client = cluster[2].Connect();
        (await client.DescribeAsync(Changelog)).Partitions.Sum(static partition => partition.Compaction!.LastPass?.Kept).ShouldBe(4);

        await CountAsync("second", Counts, () => cluster.KillAsync(1));

        // Counts that came from reprocessing the input would have been written to the changelog again.
        (await client.DescribeAsync(Changelog)).Partitions.ShouldAllBe(partition => partition.End == partition.Compaction!.CleanEnd);

        async Task CountAsync(string run, string expected, Func<Task> meanwhile)
        {
            string stop = folder.File($"{run}.stop");
            await using ChildProcess application =
                ChildProcess.Start("dotnet", [program, servers, folder.File(run), stop], folder.Path);
            await meanwhile();
            await application.Output.FindAsync(line => line == expected);
            await File.WriteAllTextAsync(stop, "");
            (await application.WaitForExitAsync()).ShouldBe(0, application.Errors.Text);
        }
    }
}
