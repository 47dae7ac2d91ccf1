using Confluent.Kafka;
using Walrus.Broker.Tests.Tools;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Schedules.Reminders;

namespace Walrus.Broker.Tests.Schedules;

public sealed class DeliveryTests
{
    [Fact]
    public async Task Cli_WithADeliveryTime_NeedsAScheduleAndDeliversNothingEarly()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { Topics = [new(Orders)] });
        (await bench.CliAsync("produce orders --after 1h", "lost", code: 1)).ShouldContain("topics schedule orders");
        await bench.CliAsync("topics schedule orders --max-delay 30d");

        await bench.CliAsync($"produce orders.later --at {InHours(500)}", "distant");
        await bench.CliAsync("produce orders --after 500ms -k key -H trace=1", "soon");

        WalrusRecord copy = (await bench.Kit.WaitForRecordsAsync(Orders)).ShouldHaveSingleItem();
        (copy.Key, copy.Value, copy.Headers["trace"]).ShouldBe(("key", "soon", "1"));
        copy.Headers[ScheduleNames.ScheduledFromHeader].ShouldEndWith("/0/1");
        copy.Timestamp!.Value.ToUnixTimeMilliseconds().ShouldBeGreaterThanOrEqualTo(long.Parse(copy.Headers["walrus-deliver-at"]!));
        await bench.Client.UntilPendingAsync(1);
        (await bench.CliAsync("topics describe orders.later")).ShouldMention("schedule of orders", "1 pending", "next due");
    }

    [Fact]
    public async Task Transactions_OnAScheduleTopic_DeliverOnlyWhatTheyCommit()
    {
        await using Workbench bench = await Workbench.StartAsync(Options);
        using IProducer<Null, string> producer = await bench.OpenTransactionAsync("shop", Later);
        await Wait.UntilAsync(async () => (await bench.Client.DescribeAsync(Later)).Schedule!.Problem?.Contains("transaction") == true);

        producer.AbortTransaction();
        producer.BeginTransaction();
        await producer.ProduceAsync(Later, new() { Value = "committed" });
        producer.CommitTransaction();

        await bench.Kit.ExpectAsync("committed");
    }

    [Fact]
    public async Task RetriedRecord_WithItsOldHeaders_WaitsForTheFixedDelayUntilThatIsLowered()
    {
        await using Workbench bench = await Workbench.StartAsync(Options);
        await bench.Client.CreateScheduleAsync(Orders, delay: TimeSpan.FromHours(1));
        await bench.Kit.ScheduleAsync("first", hours: -1);

        await bench.Kit.SeedAsync(Later, (await bench.Kit.WaitForRecordsAsync(Orders))[0] with { Value = "retry", ValueBytes = null });
        await bench.Kit.ScheduleAsync("second", hours: 0);

        await bench.Kit.ExpectAsync("first", "second");
        await bench.Client.CreateScheduleAsync(Orders, delay: TimeSpan.Zero);
        await bench.Kit.ExpectAsync("first", "second", "retry");
    }

    [Fact]
    public async Task DueRecord_WhileItsTargetIsDeleted_IsReportedAndReachesTheRecreatedTopic()
    {
        await using Workbench bench = await Workbench.StartAsync(Options);
        await bench.Client.SetAsync(Later, ScheduleNames.Paused, "true");
        await bench.Kit.ScheduleAsync("overdue", hours: -1);
        await bench.Client.DeleteAsync(Orders);
        await bench.Client.SetAsync(Later, ScheduleNames.Paused, null);
        await bench.Client.UntilPendingAsync(1);

        (await bench.CliAsync("topics describe orders.later")).ShouldMention("overdue by", "target orders does not exist");
        using HttpClient http = new();
        (await http.GetStringAsync(new Uri(bench.Cluster.HttpAddressOf(1), "/metrics")))
            .ShouldMatch("""walrus_schedule_overdue_seconds\{topic="orders.later"\} 3\d{3}""");
        (await Should.ThrowAsync<InvalidOperationException>(() => bench.Kit.ScheduleAsync("new", 1))).Message.ShouldContain("not exist");

        await bench.Client.CreateTopicAsync(Orders);
        await bench.Kit.ExpectAsync("overdue");
    }

    [Fact]
    public async Task Cli_WithACompoundDelayOrADatabasesTime_SchedulesTheRecord()
    {
        await using Workbench bench = await Workbench.StartAsync(Options);

        await bench.CliAsync("produce orders --after 1h30m", "parts");
        await bench.CliAsync("produce orders --after PT5M", "ISO 8601");
        await bench.CliAsync("produce orders --at 2020-01-01T01:00:00.123456789+01", "past");

        (await bench.Kit.WaitForRecordsAsync(Orders))[0].Headers[ScheduleNames.DeliverAtHeader].ShouldBe("1577836800124");
        await bench.Client.UntilPendingAsync(2);
    }

    [Fact]
    public async Task DueRecord_ThatItsTargetNowRejects_IsPassedAndDeliveredOnceTheTargetAcceptsIt()
    {
        // A later pause could reach the schedule's leader after the first record.
        Dictionary<string, string> paused = new() { [ScheduleNames.Target] = Orders, [ScheduleNames.Paused] = "true" };
        WalrusBrokerOptions options = new() { Topics = [new(Orders), new(Later) { Settings = paused }] };
        await using Workbench bench = await Workbench.StartAsync(options, nodes: 3);
        await bench.Client.PutAsync(Later, "no key");
        await bench.Kit.ScheduleAsync("first", hours: 0);
        await bench.Client.SetAsync(Orders, "cleanup.policy", "compact");
        await bench.Client.SetAsync(Later, ScheduleNames.Paused, null);

        await bench.Kit.ExpectAsync("first");
        await bench.Client.UntilPendingAsync(1);
        await bench.Cluster.MoveLeaderAsync(Later);
        await bench.Client.UntilPendingAsync(1);

        (await bench.CliAsync("topics describe orders.later")).ShouldMention("rejects", "offset 0", "compacted");
        (await bench.Client.DescribeAsync(Later)).Schedule!.OverdueMs.ShouldBeGreaterThan(0);
        await bench.Client.SetAsync(Orders, "cleanup.policy", "delete");
        await bench.Kit.ExpectAsync("first", "no key");
    }

    [Fact]
    public async Task Record_WithoutSpaceForTheAddedHeader_IsPassedAndCanBeDiscarded()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { Topics = [new(Orders), new(Later)] });
        Dictionary<string, string?> headers =
            Enumerable.Range(0, BatchLimits.EntryHeadersMax).ToDictionary(at => $"h{at}", string? (_) => "");
        await bench.Kit.SeedAsync(Later, new WalrusRecord("key", "full") { Headers = headers });
        await bench.Kit.SeedAsync(Later, "next");

        await bench.Client.SetAsync(Later, ScheduleNames.Target, Orders);

        await bench.Kit.ExpectAsync("next");
        await bench.Client.UntilPendingAsync(1);
        await bench.Client.DeleteRecordsAsync(new(Later, new LogPosition(LogPositionKind.Offset, 1)));
        await bench.Client.UntilPendingAsync(0);
        await bench.Kit.ExpectAsync("next");
    }

    [Fact]
    public async Task DueRecord_OnAFullDisk_IsReportedAndDeliveredLater()
    {
        await using Workbench bench = await Workbench.StartAsync(Options);
        await bench.Kit.ScheduleAsync("waits", hours: 1);
        await bench.Client.UntilPendingAsync(1);
        await bench.Client.CreateTopicAsync("probe");
        bench.Cluster.FillDisk(1);
        await Wait.UntilAsync(async () => await Record.ExceptionAsync(() => bench.Client.PutAsync("probe", "x").AsTask()) is not null);

        Task delivering = bench.Kit.DeliverScheduledAsync(Orders, Wait.Timeout);

        await Wait.UntilAsync(async () => (await bench.Client.DescribeAsync(Later)).Schedule!.Problem?.Contains("No space left") == true);
        bench.Cluster.EmptyDisk(1);
        await delivering;
        await bench.Kit.ExpectAsync("waits");
    }

    [Fact]
    public async Task Schedule_AfterALeaderChangeAndDeleteRecords_DeliversOnlyWhatIsLeft()
    {
        await using Workbench bench = await Workbench.StartAsync(Options, nodes: 3);
        await bench.Kit.ScheduleAsync("cancelled", hours: 1);
        await bench.Kit.ScheduleAsync("kept", hours: 2);
        await bench.Kit.ScheduleAsync("past", hours: -1);
        await bench.Kit.ExpectAsync("past");
        await bench.Client.UntilPendingAsync(2);

        await bench.Cluster.MoveLeaderAsync(Later);
        await bench.Client.UntilPendingAsync(2);
        await bench.Client.DeleteRecordsAsync(new(Later, new LogPosition(LogPositionKind.Offset, 1)));
        await bench.Client.UntilPendingAsync(1);
        await bench.Kit.DeliverScheduledAsync(Later);

        await bench.Kit.ExpectAsync("past", "kept");
    }
}
