using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

/// <summary>An operator finds out why a key waits, and acts on it.</summary>
public sealed class BlockedKeyTests : QueueFixture
{
    [Fact]
    public async Task Backoff_AfterARestart_KeepsItsDueTimeAndError()
    {
        RetryingRecordDocument before = await BlockAsync();

        await RestartAsync();

        (await Client.NextAsync()).ShouldBeEmpty();
        RetryingRecordDocument after = (await Client.DescribeQueueAsync(Topic, Group)).Retries.ShouldHaveSingleItem();
        (after.DeliveryCount, after.LastError).ShouldBe((1, before.LastError));
        after.NextAttemptTime!.Value.ShouldBeInRange(before.NextAttemptTime!.Value - 60_000, before.NextAttemptTime.Value + 60_000);
        (await RunAsync("groups describe workers")).ShouldMention("groups unblock jobs workers", "0:0", "the database is down");
    }

    [Fact]
    public async Task Unblock_OfARecordInBackoff_DeliversItNow()
    {
        await BlockAsync();
        (await FailAsync("groups unblock jobs workers 0:1")).ShouldMention("does not await a retry");

        await RunAsync("groups unblock jobs workers 0:0");

        (await Client.NextAsync()).ShouldHaveSingleItem().Count.ShouldBe(2);
    }

    [Fact]
    public async Task Unblock_AsADeadLetter_FreesItsKey()
    {
        await BlockAsync();

        await RunAsync("groups unblock jobs workers 0:0 --dead-letter");

        await Client.UntilAsync(static at => at.Lag == 1);
        (await NextValuesAsync()).ShouldBe(["2"]);
        (await OpenOffsetsAsync()).ShouldBe([0]);
    }

    [Fact]
    public async Task DeleteRecords_OfARecordInBackoff_FreesItsKey()
    {
        await BlockAsync();

        await RunAsync("topics delete-records jobs --partition 0 --before 1");

        List<string?> values = [];
        await Wait.UntilAsync(async () => (values = [.. await NextValuesAsync()]).Count > 0);
        values.ShouldBe(["2"]);
    }

    [Fact]
    public async Task Compaction_OfARecordInBackoff_FreesItsKey()
    {
        await RunAsync("topics configure jobs cleanup.policy=compact");
        await BlockAsync();

        await Client.CompactTopicAsync(Topic);

        List<string?> values = [];
        await Wait.UntilAsync(async () => (values = [.. await NextValuesAsync()]).Count > 0);
        values.ShouldBe(["2"]);
    }

    [Fact]
    public async Task Pause_OfAQueue_StopsItsDeliveriesUntilItIsResumed()
    {
        await Client.AddAsync("job");
        (await FailAsync("groups pause wrokers")).ShouldMention("'wrokers'");

        await RunAsync("groups pause workers");
        await RestartAsync();

        (await Client.NextAsync()).ShouldBeEmpty();
        await RunAsync((await RunAsync("groups describe workers")).Split('`')[1]);
        (await NextValuesAsync()).ShouldBe(["job"]);
    }

    /// <summary>Fails the first of two records with one key, in a queue with a backoff of ten minutes.</summary>
    private async Task<RetryingRecordDocument> BlockAsync()
    {
        await using WalrusConnection walrus = new(Address);
        await walrus.Producer.ProduceBatchAsync<int>(Topic, [new("key", 1), new("key", 2)]);
        using CancellationTokenSource stopping = new();
        Task workers = walrus.Consumer.ProcessAsync<int>(
            Topic,
            Group,
            static (_, _) => throw new IOException("the database is down"),
            new() { OrderByKey = true, Backoff = TimeSpan.FromMinutes(10) },
            stopping.Token);
        await Client.UntilAsync(static at => at.Retrying == 1);
        await stopping.CancelAsync();
        await workers;
        return (await Client.DescribeQueueAsync(Topic, Group)).Retries.ShouldHaveSingleItem();
    }
}
