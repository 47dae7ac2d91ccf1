using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

/// <summary>The expiry and the memory limit of groups.</summary>
public sealed class GroupLimitTests
{
    private static readonly CatalogTopic Orders = new(new TopicId(1), Guid.NewGuid(), "orders", 4);
    private static readonly CatalogTopic Audit = new(new TopicId(2), Guid.NewGuid(), "audit", 4);
    private static readonly TopicCatalog Catalog = new([Orders, Audit], static (_, _) => true);
    private static readonly MemberReference Standalone = new("", null, -1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly TestCoordinator<GroupTable> _coordinator;
    private bool _isFull;
    private Func<double> _memoryUse = static () => 0;

    public GroupLimitTests() => _coordinator = new(() => new(default, Guid.NewGuid)
    {
        Topics = static () => Catalog,
        MayGrow = (_, _, _) => !_isFull,
        MemoryUse = () => _memoryUse(),
    });

    private GroupTable Table => _coordinator.Table;

    [Fact]
    public void Offsets_OfAnIdleGroup_AreKeptForAYear()
    {
        _memoryUse = static () => 0.5;
        Commit("g", Orders);

        _coordinator.Pass(200 * Day);
        _coordinator.FailOver();
        _coordinator.Pass(164 * Day);
        Table.PositionsOf("g").ShouldHaveSingleItem();

        _coordinator.Pass(2 * Day);
        Table.Count.ShouldBe(0);
    }

    [Fact]
    public void Groups_WhenMemoryBecomesShort_ExpireOldestFirstAndOnlyAsNeeded()
    {
        string[] groups = [.. Enumerable.Range(0, 10).Select(static number => $"{number}")];
        Array.ForEach(groups, group => Commit(group, Orders));
        foreach (string group in Enumerable.Reverse(groups))
        {
            Commit(group, Orders);
            _coordinator.Pass(10 * Day);
        }

        long limit = Table.Bytes;
        _memoryUse = () => (double)Table.Bytes / limit;
        _coordinator.Pass(Day);
        _coordinator.FailOver();

        Table.List().Select(static group => group.Group).ShouldBe(groups[..5], ignoreOrder: true);
    }

    [Fact]
    public void Groups_ShortOfMemoryWithDailyFailoversAndRollovers_EachExpireAfterSevenDays()
    {
        _memoryUse = static () => 0.6;
        for (int day = 0; day < 20; day++)
        {
            Commit($"{day}", Orders);
            _coordinator.Pass(TimeSpan.FromHours(12));
            _coordinator.RollOver();
            _coordinator.Pass(TimeSpan.FromHours(12.5));
            _coordinator.FailOver();

            Table.List().Select(static group => group.Group)
                .ShouldBe(Enumerable.Range(0, day + 1).TakeLast(6).Select(static number => $"{number}"), ignoreOrder: true);
        }

        _coordinator.Pass(7 * Day);
        (Table.Bytes, Table.NextDeadline).ShouldBe((0, null));
    }

    [Theory]
    [InlineData("orders", null)]
    [InlineData(null, "ord.*")]
    public void Offsets_OfAnUnsubscribedTopic_ExpireWhileTheOthersStay(string? topic, string? pattern)
    {
        _memoryUse = static () => 0.6;
        Commit("g", Orders);
        Commit("g", Audit);
        _coordinator.Request(static (table, now, effects) => table.TryConfigure("g", new(1_800_000, 0), now, effects));
        int epoch = Send(Joining("g") with { Topics = topic is null ? [] : [topic], Pattern = pattern }).Epoch;

        for (int day = 1; day <= 10; day++)
        {
            for (int beat = 0; beat < 74; beat++)
            {
                _coordinator.Pass(TimeSpan.FromMinutes(20));
                Send(new("g", "m", epoch)).Error.ShouldBe(KafkaError.None);
            }

            _coordinator.FailOver();
            Table.PositionsOf("g").Keys.Select(static key => key.Topic).ShouldBe(day < 7 ? [Orders.Id, Audit.Id] : [Orders.Id]);
        }
    }

    [Fact]
    public void EmptyGroups_WithoutOffsets_ExpireWithinHalfAnHour()
    {
        for (int group = 0; group < 2_000; group++)
        {
            Send(Joining($"{group}") with { Pattern = @"^orders\w*" }).Error.ShouldBe(KafkaError.None);
            Send(new($"{group}", "m", -1));
        }

        Table.TransientBytes.ShouldBe(0);
        _coordinator.Pass(TimeSpan.FromMinutes(30));

        (Table.Count, Table.Bytes).ShouldBe((0, 0));
        Send(new("0", "m", 1)).Error.ShouldBe(KafkaError.GroupIdNotFound);
    }

    [Fact]
    public void Requests_WhenMemoryIsFull_FailOnlyIfTheyNeedMore()
    {
        Commit("standalone", Orders);
        string member = Join("classic", "", bytes: 10).MemberId;
        Send(Joining("modern"));
        _isFull = true;
        long bytes = Table.Bytes;

        Commit("new", Orders).ShouldBe(KafkaError.PolicyViolation);
        Commit("standalone", Audit).ShouldBe(KafkaError.PolicyViolation);
        Commit("standalone", Orders, metadata: "longer").ShouldBe(KafkaError.PolicyViolation);
        Join("classic", "", bytes: 10).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
        Join("classic", member, bytes: 100_000).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
        Send(Joining("new")).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
        Send(Joining("modern") with { Rack = new string('r', 30_000) }).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
        Table.End(new TransactionEnded("new", 1, 1, IsCommit: false), _coordinator.Now, new());
        Table.Bytes.ShouldBe(bytes);

        Commit("standalone", Orders).ShouldBe(KafkaError.None);
        Join("classic", member, bytes: 500).Error.ShouldBe(KafkaError.None);
        Send(Joining("modern")).Error.ShouldBe(KafkaError.None);
        Table.Stage(new("standalone", 1, 1, [new(new(Orders.Id, 0), new(2, 0, ""))]), Standalone, _coordinator.Now, new())
            .ShouldBe(KafkaError.None);
    }

    [Fact]
    public void RestoreAndReplay_WhenMemoryIsFull_LoadEverything()
    {
        _isFull = true;

        Commit("restored", Orders, kind: CommitKind.Restore).ShouldBe(KafkaError.None);
        _coordinator.FailOver();

        Table.PositionsOf("restored").ShouldHaveSingleItem();
    }

    [Fact]
    public void MemberId_OfTheLongestClientId_FitsAKafkaString() =>
        Join("g", "", bytes: 10, client: new string('c', short.MaxValue)).MemberId.Length.ShouldBeInRange(1, short.MaxValue);

    [Fact]
    public void Text_ThatGrowsWhenDecoded_IsRejectedInARequestButLoadsFromTheLog()
    {
        KafkaReader request = new((byte[])[0x40, 0, .. Enumerable.Repeat((byte)0xFF, 0x4000)], version: 0, isFlexible: false);
        _ = request.Text();
        request.IsBroken.ShouldBeTrue();

        Commit(new string('\uFFFD', 0x4000), Orders);
        _coordinator.FailOver();
        Table.Count.ShouldBe(1);
    }

    private static ConsumerGroupHeartbeatRequest Joining(string group) =>
        new(group, "m", 0) { Topics = [Orders.Name], Owned = [], RebalanceTimeout = TimeSpan.FromMinutes(1) };

    private ConsumerGroupHeartbeatResponse Send(ConsumerGroupHeartbeatRequest request) =>
        _coordinator.Request((table, now, effects) => table.Heartbeat(request, new("client", "/host"), null, now, effects));

    private KafkaError Commit(string group, CatalogTopic topic, string metadata = "", CommitKind kind = CommitKind.WithEpoch) =>
        _coordinator.Request((table, now, effects) =>
            table.Commit(group, Standalone, [new(new(topic.Id, 0), new(1, 0, metadata))], now, effects, kind));

    private JoinGroupResponse Join(string group, string member, int bytes, string client = "client") =>
        _coordinator.Request((table, now, effects) =>
        {
            TimeSpan timeout = TimeSpan.FromMinutes(1);
            JoinGroupRequest request = new(group, timeout, timeout, member, null, "consumer", [new("range", new byte[bytes])]);
            table.Join(request, version: 3, new(client, "/host"), request, now, effects);
            return (JoinGroupResponse)effects.Answers.ShouldHaveSingleItem().Answer;
        });
}
