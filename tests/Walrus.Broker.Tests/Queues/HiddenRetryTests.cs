using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>A retried job runs once, in the queue that failed, and nobody else sees it.</summary>
public sealed class HiddenRetryTests : QueueFixture
{
    [Theory]
    [InlineData(IsolationLevel.ReadCommitted)]
    [InlineData(IsolationLevel.ReadUncommitted)]
    public async Task Retry_BetweenAndAfterOtherRecords_IsHiddenFromAKafkaConsumer(IsolationLevel isolation)
    {
        await RetryAroundNewAsync();
        ConsumerConfig config = new()
        {
            BootstrapServers = Cluster.BootstrapServers,
            GroupId = "cache",
            EnablePartitionEof = true,
            IsolationLevel = isolation,
        };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, 0));
        List<string> seen = [];

        ConsumeResult<string, string> read;
        while (!(read = consumer.Consume(Wait.Timeout)).IsPartitionEOF)
        {
            seen.Add($"{read.Offset} {read.Message.Value}");
        }

        seen.ShouldBe(["0 old", "1 older", "3 new"]);
        read.Offset.Value.ShouldBe(5);
    }

    [Fact]
    public async Task Retry_OfOneQueue_IsHiddenFromEveryNativeReader()
    {
        await RetryAroundNewAsync();
        await RestartAsync();
        await using WalrusConnection walrus = new(Address);
        string[] expected = ["old", "older", "new"];

        (await walrus.Reader.ReadAsync<string>(Topic).Select(static record => record.Value).ToArrayAsync()).ShouldBe(expected);
        (await Client.ReadAllAsync(Topic)).Select(static record => record.Text).ShouldBe(expected);
        (await RunAsync("consume jobs")).ShouldBe("old\nolder\nnew\n");
        (await NextValuesAsync()).ShouldBe(["old", "new", "older"]);
    }

    [Fact]
    public async Task Retry_AtTheEndOfALog_IsLagOnlyForItsQueue()
    {
        await RejectAsync("a", "old", "timeout");
        await RunAsync("groups seek jobs others end");

        await RunAsync("groups retry jobs workers");

        (await Client.GroupAsync(Topic, "others")).Partitions[0].Lag.ShouldBe(0);
        (await Client.GroupAsync(Topic, Group)).Partitions[0].Lag.ShouldBe(1);
    }

    [Fact]
    public async Task Retry_ThatFailsAgain_BecomesALetterWithACopy()
    {
        await RejectAsync("a", "old", "timeout");
        await RunAsync("groups retry jobs workers");

        Delivery again = await Client.ReceiveAsync(Topic, Group, new() { IsWhole = true }).FirstAsync();
        await again.RejectAsync();
        await Client.UntilAsync(static at => at.Lag == 0);

        again.Data.Headers.Select(static header => header.Key).ShouldBe(["walrus-only-group"]);
        (await RunAsync("groups letters jobs workers --letter 0:1 --raw")).ShouldBe("old");
    }

    [Fact]
    public async Task Retries_AtTheSameTime_ReturnEachJobOnce()
    {
        const int Count = 1_500;
        await Client.AddAsync([.. Enumerable.Range(0, Count).Select(static number => $"{number}")]);
        await foreach (Delivery[] jobs in Client.ReceiveAsync(Topic, Group).Chunk(100))
        {
            await Client.RejectAsync(Topic, Group, [.. jobs.Select(static job => job.Entry.Receipt)]);
        }

        await Client.UntilAsync(static at => at.Lag == 0);

        DeadLetterRetryDocument[] results = await Task.WhenAll(Enumerable.Range(0, 4).Select(RetryAsync));

        results.Sum(static result => result.Republished).ShouldBe(Count);
        (await Client.GroupAsync(Topic, Group)).Partitions[0].End.ShouldBe(2 * Count);
        (await OpenOffsetsAsync()).ShouldBeEmpty();

        async Task<DeadLetterRetryDocument> RetryAsync(int number)
        {
            await using WalrusClient own = Connect(Address);
            return await own.RetryDeadLettersAsync(Topic, Group);
        }
    }

    [Fact]
    public async Task Retry_InATopicThatIsCompactedLater_DoesNotReplaceTheNewerValue()
    {
        await RejectAsync("a", "old", "timeout");
        await Client.PutAsync(Topic, new EntryData("new") { Key = "a"u8.ToArray() });
        await RunAsync("groups retry jobs workers");

        await RunAsync("topics configure jobs cleanup.policy=compact");
        await RunAsync("topics compact jobs");

        await Wait.UntilAsync(async () => await RunAsync("consume jobs") == "new\n");
        (await NextValuesAsync()).ShouldBe(["new", "old"]);
    }

    [Fact]
    public async Task Record_WithTheHeaderThatHidesIt_IsRejected()
    {
        await using WalrusConnection walrus = new(Address);
        ProducerRecord<string> record = new("a", "secret") { Headers = new() { ["walrus-visible-only-to"] = Group } };

        WalrusException rejected = await Should.ThrowAsync<WalrusException>(() => walrus.Producer.ProduceAsync(Topic, record));

        rejected.Message.ShouldMention("walrus-visible-only-to", "only the broker");
    }

    [Fact]
    public async Task Retry_ThatIsBackedUpAndRestored_StaysWithItsQueue()
    {
        await RetryAroundNewAsync();
        using TempDirectory backup = new();
        await using WalrusBroker restored = await WalrusBroker.StartAsync(new() { CreateLogsTopic = false });

        await WalrusCli.RunAsync(["backup", backup.Path, "--addr", Address]);
        await WalrusCli.RunAsync(["restore", backup.Path, "--addr", restored.Address]);

        await ShouldHaveHiddenRetriesAsync(restored);
    }

    [Fact]
    public async Task Retry_ThatIsMirrored_StaysWithItsQueue()
    {
        await RetryAroundNewAsync();
        await using WalrusBroker copy = await WalrusBroker.StartAsync(new() { CreateLogsTopic = false });

        await WalrusCli.RunAsync(["mirror", "promote", Cluster.BootstrapServers, Topic, Letters, "--addr", copy.Address]);

        await ShouldHaveHiddenRetriesAsync(copy);
    }

    private static async Task ShouldHaveHiddenRetriesAsync(WalrusBroker broker)
    {
        await using WalrusClient client = Connect(broker.Address);
        (await client.ReadAllAsync(Topic)).Select(static record => record.Text).ShouldBe(["old", "older", "new"]);
        (await client.ReceiveAsync(Topic, Group).Select(static job => job.Offset).ToArrayAsync()).ShouldBe([2, 3, 4]);
    }

    /// <summary>Leaves retries at the offsets 2 and 4.</summary>
    private async Task RetryAroundNewAsync()
    {
        await RejectAsync("a", "old", "timeout");
        await RejectAsync("b", "older", "timeout");
        await RunAsync("groups retry jobs workers --limit 1");
        await Client.AddAsync("new");
        await RunAsync("groups retry jobs workers");
    }
}
