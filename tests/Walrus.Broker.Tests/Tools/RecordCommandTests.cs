using Walrus.Protocol;

namespace Walrus.Broker.Tests.Tools;

public sealed class RecordCommandTests
{
    private static readonly WalrusBrokerOptions Orders = new() { Topics = [new("orders", 2)] };

    [Fact]
    public async Task Consume_ByAKeyWithASchema_MatchesWithoutDecodingTheOutput()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.Client.RegisterSchemaAsync(new("t-key", new("AVRO", "\"long\""u8.ToArray(), [])));
        WalrusRecord record = new("7", "seven") { KeySubject = "t-key" };
        await bench.Kit.SeedAsync("t", record, record with { Key = "8", Value = "eight" });

        (await bench.CliAsync("consume t -k 8 --format %K:%v")).ShouldBe("6:eight");
    }

    [Fact]
    public async Task Consume_WithAKeyAHeaderAndATimeRange_PrintsOnlyExactMatches()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.Kit.SeedAsync("t", At(2, "c-1", "a"), At(1, "c-1", "a"), At(3, "c-15", "a"), At(5, "c-1", "a"), At(3, "c-1", "ab"));

        (await bench.CliAsync("consume t -k c-1 -H h=a --from @2026-01-02 --until @2026-01-04 --contains Zoë --format %o,"))
            .ShouldStartWith("0,--from");

        static WalrusRecord At(int day, string key, string header) => new(key, @"""Zo\u00EB""")
        {
            Timestamp = new DateTimeOffset(2026, 1, day, 0, 0, 0, TimeSpan.Zero),
            Headers = new Dictionary<string, string?> { ["h"] = header },
        };
    }

    [Fact]
    public async Task DeleteRecords_BeforeAnOffset_DeletesOnlyWhatIsUnambiguous()
    {
        await using Workbench bench = await Workbench.StartAsync(Orders);
        await bench.Kit.SeedAsync("orders", Enumerable.Range(0, 6).Select(n => new WalrusRecord(null, $"{n}") { Partition = n / 3 }));

        (await bench.CliAsync("topics delete-records orders --before 2", code: 1)).ShouldContain("several partitions");
        (await bench.CliAsync("topics delete-records orders --before 4 -p 1", code: 1)).ShouldContain("beyond");
        (await bench.CliAsync("topics delete-records orders --before end --dry-run")).ShouldContain("no record was deleted");
        (await bench.CliAsync("topics delete-records orders --before 2 -p 1")).ShouldMatch(@"\n1 +0 +2 +3");

        (await bench.Kit.WaitForRecordsAsync("orders")).Select(record => record.Value).ShouldBe(["0", "1", "2", "5"]);
        bench.TakeAudit().ShouldHaveSingleItem().ShouldEndWith("deleted records: log start of orders/1: 0 -> 2");
    }

    [Theory]
    [InlineData(GroupKind.Kafka)]
    [InlineData(GroupKind.Native)]
    public async Task Group_ShiftedUpToAnOpenTransaction_ShowsItsLagAndThatTransaction(GroupKind kind)
    {
        await using Workbench bench = await Workbench.StartAsync(Orders);
        await bench.Kit.SeedAsync("orders", Enumerable.Repeat(new WalrusRecord(null, "x") { Partition = 0 }, 5));
        using IDisposable first = await bench.OpenTransactionAsync("z-first", "orders");
        using IDisposable second = await bench.OpenTransactionAsync("a-second", "orders");
        await bench.Client.ResetOffsetsAsync(new("g", kind, "orders", new LogPosition(LogPositionKind.Offset, 3), [0]));

        (await bench.CliAsync("groups reset g --shift-by -2")).ShouldMatch(@"orders +0 +3 +1 ");
        (await bench.CliAsync("groups list")).ShouldMatch(@"LAG *\ng .*orders +6$");
        (await bench.Client.DescribeGroupAsync("g"))[0].Offsets[0].BlockedBy.ShouldBeNull();
        (await bench.CliAsync("groups reset g --shift-by 9 -p 0")).ShouldContain("offset 10 is outside the readable range");
        (await bench.CliAsync("groups describe g")).ShouldContain("'orders' is blocked by the open transaction of 'z-first'");

        await bench.Client.AbortTransactionAsync("z-first");
        string.Join('\n', bench.TakeAudit())
            .ShouldMention("orders/0: 3 -> 1", "orders/0: 1 -> 5", "aborted the open transaction of z-first");
    }
}
