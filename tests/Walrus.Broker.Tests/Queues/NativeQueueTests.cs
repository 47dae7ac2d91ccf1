using System.Text;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class NativeQueueTests
{
    [Theory]
    [InlineData("true", "poison")]
    [InlineData("false", null)]
    public async Task PoisonRecord_ThatFailsEachBatch_GoesToTheDeadLettersAloneAndCanBeRetried(string copies, string? letterValue)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await WalrusCli.RunAsync(
            "groups", "config", Group, DeadLetters, $"errors.deadletterqueue.copy.record.enable={copies}", "--addr", broker.Address);
        await client.SetAsync(NoBackoff);
        await client.AddAsync("a", "poison", "b");

        while (await client.NextAsync() is [_, ..] batch)
        {
            await Task.WhenAll(batch.Select(one => batch.Any(any => any.Data.Text == "poison") ? one.ReleaseAsync() : one.AckAsync()));
        }

        await client.UntilAsync(at => at.Lag == 0);
        EntryData letter = (await client.ReadAllAsync(Dead)).ShouldHaveSingleItem();
        (letter.Text, letter.FindHeader("__dlq.errors.offset"), letter.FindHeader("__dlq.errors.delivery.count"))
            .ShouldBe((letterValue, "1", "11"));
        (await WalrusCli.NotesAsync("groups", "retry", Topic, Group, "--addr", broker.Address)).ShouldContain("1 dead letter republished");
        (await client.RetryDeadLettersAsync(Topic, Group)).Republished.ShouldBe(0);
        (await client.NextAsync()).Select(one => (one.Data.Text, one.Count)).ShouldBe([("poison", 1)]);
    }

    [Fact]
    public async Task Retry_OfALetterWhoseRecordIsDeleted_Fails()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.SetAsync(DeadLetters, "errors.deadletterqueue.copy.record.enable=false");
        await client.AddAsync("a");
        await (await client.NextAsync())[0].RejectAsync();
        await client.UntilAsync(at => at.Lag == 0);
        await client.DeleteRecordsAsync(new(Topic, new LogPosition(LogPositionKind.End)));

        (await WalrusCli.FailAsync("groups", "retry", Topic, Group, "--addr", broker.Address)).ShouldContain("no longer has the records");
    }

    [Fact]
    public async Task RejectReason_AfterARestart_IsInTheLetterAndTruncated()
    {
        using TempDirectory data = new();
        await using (WalrusBroker first = await WalrusBroker.StartAsync(new() { Topics = Topics, DataDirectory = data.Path }))
        {
            await using WalrusClient before = Connect(first.Address);
            await before.SetAsync(DeadLetters);
            await before.ConfigureAsync(Dead, new SettingsPatch().WithConfig(Accepts, "false"));
            await before.AddAsync("a");
            (await (await before.NextAsync())[0].RejectAsync($"100% of\n{new string('€', 1_000)}", default)).ShouldBeTrue();
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = data.Path });
        await using WalrusClient client = Connect(broker.Address);
        await client.ConfigureAsync(Dead, new SettingsPatch().WithConfig(Accepts, "true"));
        await client.UntilAsync(at => at.Lag == 0);

        (await client.ReadAllAsync(Dead))[0].FindHeader("__dlq.errors.message").ShouldBe($"100% of\n{new string('€', 168)}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CountsAndPendingDeadLetters_AfterARestartOrARestore_AreKept(bool restores)
    {
        using TempDirectory folder = new();
        (string data, string backup) = (Path.Combine(folder.Path, "data"), Path.Combine(folder.Path, "backup"));
        await using (WalrusBroker first = await WalrusBroker.StartAsync(new() { Topics = Topics, DataDirectory = data }))
        {
            await using WalrusClient before = Connect(first.Address);
            await before.SetAsync(DeadLetters, NoBackoff);
            await WalrusCli.RunAsync("topics", "configure", Dead, $"{Accepts}=false", "--addr", first.Address);
            await before.AddAsync("released", "rejected");
            IReadOnlyList<Delivery> batch = await before.NextAsync();
            await Task.WhenAll(batch[0].ReleaseAsync(), batch[1].RejectAsync());
            await (restores ? WalrusCli.RunAsync("backup", backup, "--addr", first.Address) : Task.CompletedTask);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = restores ? null : data });
        await (restores ? WalrusCli.RunAsync("restore", backup, "--addr", broker.Address) : Task.CompletedTask);
        await using WalrusClient client = Connect(broker.Address);

        (await WalrusCli.RunAsync("groups", "describe", Group, "--addr", broker.Address))
            .ShouldContain("0 in flight, 1 awaiting a retry, 1 awaiting their dead letter");
        (await client.NextAsync()).Select(one => (one.Data.Text, one.Count)).ShouldBe([("released", 2)]);
        await WalrusCli.RunAsync("topics", "configure", Dead, $"{Accepts}=true", "--addr", broker.Address);
        await client.UntilAsync(at => at.Archiving == 0);
        (await client.ReadAllAsync(Dead)).ShouldHaveSingleItem().FindHeader("__dlq.errors.offset").ShouldBe("1");
    }

    [Fact]
    public async Task Backoff_OfOneRecord_DelaysOnlyThatRecordAndCountsAsALock()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.SetAsync("walrus.share.backoff.ms=900000", "share.partition.max.record.locks=2");
        await client.AddAsync("a");

        await (await client.NextAsync())[0].ReleaseAsync();
        await client.AddAsync("b", "c");

        (await client.NextAsync()).ShouldHaveSingleItem().Data.Text.ShouldBe("b");
    }

    [Fact]
    public async Task Backoff_OfADeletedRecord_FreesItsLock()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.SetAsync("walrus.share.backoff.ms=900000", "share.partition.max.record.locks=2");
        await client.AddAsync("a", "b", "c");
        await Task.WhenAll((await client.NextAsync()).Select(one => one.ReleaseAsync()));

        await client.DeleteRecordsAsync(new(Topic, new LogPosition(LogPositionKind.Offset, 1)));

        (await client.NextAsync()).ShouldHaveSingleItem().Data.Text.ShouldBe("c");
    }

    [Theory]
    [InlineData(1, "b")]
    [InlineData(2, "c")]
    [InlineData(3, null)]
    public async Task Get_AfterPrefetchedRecordsWereDeleted_ContinuesAtTheLogStartOffset(long start, string? expected)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.AddAsync("a", "b", "c");
        (await client.GetAsync(Topic)).ShouldNotBeNull();

        await client.DeleteRecordsAsync(new(Topic, new LogPosition(LogPositionKind.Offset, start)));

        (await client.GetAsync(Topic) is { } value ? Encoding.UTF8.GetString(value.Span) : null).ShouldBe(expected);
    }

    [Fact]
    public async Task Configs_ThatAreInvalid_AreRejectedWithTheirCause()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        (string Config, string Cause)[] cases =
        [
            ("share.delivery.count.limit=1", "from 2 to 1000"),
            ("share.delivery.limit=", "unknown queue config"),
            ("share.auto.offset.reset=by_duration:PT", "such as by_duration:PT1H"),
            ("errors.deadletterqueue.topic.name=absent", "does not exist"),
            ("errors.deadletterqueue.topic.name=jobs", "does not accept dead letters"),
            ("walrus.share.backoff.ms=900001", "must be at least"),
        ];

        foreach ((string config, string cause) in cases)
        {
            (await Should.ThrowAsync<ServerErrorException>(() => client.SetAsync(config))).Message.ShouldContain(cause);
        }

        (await client.GetGroupConfigsAsync(Group)).ShouldBeEmpty();
        (await WalrusCli.FailAsync("topics", "configure", Dead, "cleanup.policy=compact", "--addr", broker.Address)).ShouldContain(Accepts);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(6)]
    [InlineData(12)]
    public async Task Backlog_ThatIsPrefetchedAndThenTrimmed_IsDeliveredInOrderFromTheLogStart(int start)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        string[] values = [.. Enumerable.Range(0, 20).Select(static number => new string((char)('a' + number), 100_000))];
        foreach (string value in values)
        {
            await client.AddAsync(value);
        }

        int first = (await client.NextAsync()).Count;
        await client.DeleteRecordsAsync(new(Topic, new LogPosition(LogPositionKind.Offset, start)));
        List<string?> rest = [];
        while (await client.NextAsync() is [_, ..] batch)
        {
            rest.AddRange(batch.Select(static one => one.Data.Text));
        }

        rest.ShouldBe(values[Math.Max(first, start)..]);
    }

    [Fact]
    public async Task Records_DeletedAfterTheGroupHasReadAhead_AreNotDelivered()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.AddAsync("a", "b", "c");
        await client.ReceiveBatchAsync(Topic, Group, entriesMax: 1);

        await client.DeleteRecordsAsync(new(Topic, new LogPosition(LogPositionKind.Offset, 2)));

        (await client.NextAsync()).ShouldHaveSingleItem().Data.Text.ShouldBe("c");
    }
}
