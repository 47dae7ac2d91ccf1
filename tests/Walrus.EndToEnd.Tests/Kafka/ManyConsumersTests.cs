using System.Globalization;
using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>As many connections as a node takes by default.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class ManyConsumersTests(ITestOutputHelper output)
{
    private const int Consumers = 10_000;
    private const int OtherFiles = 2_000;
    private const long RssAnonBytesMax = 600L * 1024 * 1024;

    [Fact]
    public async Task Node_TenThousandConnectionsThatWaitInAFetch_AnswersAllAndStaysSmall()
    {
        Assert.SkipWhen(OpenFilesMax() < Consumers + OtherFiles, $"the limit of open files is {OpenFilesMax()}; raise it (ulimit -n)");
        await using TestCluster cluster =
            await TestCluster.StartAsync(1, settings => settings with { Flags = ["--max-connections", $"{Consumers + 2}"] });
        await using WalrusClient client = cluster[1].Connect();
        await client.RegisterAsync("news");
        List<KafkaLine> consumers = [];
        try
        {
            while (consumers.Count < Consumers)
            {
                consumers.Add(await KafkaLine.ConnectAsync(cluster[1].Client));
                await consumers[^1].SendFetchAsync("news", 1_000, (0, 0));
            }

            await client.PutAsync("news", "for all");
            foreach (KafkaLine consumer in consumers)
            {
                (await ReadAsync(consumer))["records"]![0]!["v"]!.ToString().ShouldBe("for all");
            }

            long bytes = cluster[1].RssAnonBytes();
            output.WriteLine($"RssAnon {bytes >> 20} MiB with {Consumers} connections");
            bytes.ShouldBeLessThan(RssAnonBytesMax);
            (await cluster.StopAsync(1)).ShouldBe(0);
        }
        finally
        {
            consumers.ForEach(consumer => consumer.Dispose());
        }
    }

    /// <summary>
    /// The first batch. As clients do, it fetches again when the node was too busy to find out the partition's end in time.
    /// </summary>
    private static async Task<JsonNode> ReadAsync(KafkaLine consumer)
    {
        JsonNode answer = (await consumer.ReceivePartitionsAsync())[0];
        if (answer.Number("error") == (long)Confluent.Kafka.ErrorCode.NotLeaderForPartition)
        {
            await consumer.SendFetchAsync("news", 1_000, (0, 0));
            answer = (await consumer.ReceivePartitionsAsync())[0];
        }

        return answer["records"]!.AsArray().ShouldHaveSingleItem(answer.ToJsonString())!;
    }

    private static long OpenFilesMax()
    {
        string hard = File.ReadLines("/proc/self/limits").First(line => line.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[4];
        return long.TryParse(hard, CultureInfo.InvariantCulture, out long files) ? files : long.MaxValue;
    }
}
