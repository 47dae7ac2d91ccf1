using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

/// <summary>Offset expiry and member sessions.</summary>
public sealed class GroupTimerTests
{
    private const double Day = 24 * 60 * 60;

    [Theory]
    [InlineData(0, false)]
    [InlineData(10, false)]
    [InlineData(10, true)]
    public void Expiry_OfADeletedGroup_SparesANewGroupOfThatName(int otherGroups, bool isReloaded)
    {
        Bench bench = new Bench().Begin();
        for (int other = 0; other < otherGroups; other++)
        {
            Commit(bench, $"other-{other}");
        }

        Commit(bench, "billing");
        bench.Do((table, effects) => table.Delete("billing", effects));
        if (isReloaded)
        {
            bench.TakeOver();
        }

        bench.Pass(364 * Day);
        Commit(bench, "billing");

        bench.Pass(2 * Day);
        bench.Table.PositionsOf("billing").ShouldHaveSingleItem();
        bench.Pass(363 * Day);
        bench.Table.Count.ShouldBe(0);
    }

    [Fact]
    public void Expiry_AfterOtherGroupsWereDeleted_StillHappens()
    {
        Bench bench = new Bench().Begin();
        Commit(bench, "billing");
        for (int round = 0; round < 5; round++)
        {
            Commit(bench, "temporary");
            bench.Do((table, effects) => table.Delete("temporary", effects));
        }

        bench.Pass(365 * Day);

        bench.Table.Count.ShouldBe(0);
    }

    [Fact]
    public void Session_ContinuedByTheNextCoordinator_EndsOnTimeUnlessRenewed()
    {
        Bench bench = new Bench().Begin();
        (string alive, string dead) = bench.Settle();
        bench.Pass(8);
        MemberSession[] sessions = [.. bench.Table.Sessions(bench.Now)];
        bench.TakeOver();
        TimeSpan resumedAt = bench.Now;
        bench.Pass(1);
        bench.Heartbeat(alive, 2).ShouldBe(KafkaError.None);

        bench.Table.ContinueSessions(sessions, resumedAt);
        bench.Pass(1);

        (bench.Heartbeat(alive, 2), bench.Heartbeat(dead, 2)).ShouldBe((KafkaError.RebalanceInProgress, KafkaError.UnknownMemberId));
    }

    [Fact]
    public void Session_WhoseExpiryWasNotStored_StaysExpiredAtTheNextCoordinator()
    {
        Bench bench = new Bench().Begin();
        (_, string dead) = bench.Settle();
        int stored = bench.Log.Count;
        bench.Pass(11);
        MemberSession[] sessions = [.. bench.Table.Sessions(bench.Now)];
        bench.Log.RemoveRange(stored, bench.Log.Count - stored);

        bench.TakeOver();
        bench.Table.ContinueSessions(sessions, bench.Now);
        bench.Pass(0);

        bench.Heartbeat(dead, 2).ShouldBe(KafkaError.UnknownMemberId);
    }

    [Fact]
    public void Snapshot_DuringARebalance_DoesNotLoseTheRebalance()
    {
        Bench bench = new Bench().Begin();
        (string alive, _) = bench.Settle();
        bench.Pass(8);
        bench.Heartbeat(alive, 2);
        bench.Pass(2);
        MemberSession[] sessions = [.. bench.Table.Sessions(bench.Now)];
        bench.Log.Clear();
        bench.Log.AddRange(bench.Table.Snapshot());

        bench.TakeOver();
        bench.Table.ContinueSessions(sessions, bench.Now);
        bench.Pass(0);

        bench.Heartbeat(alive, 2).ShouldBe(KafkaError.RebalanceInProgress, "the expired member's partitions need a new owner");
    }

    private static void Commit(Bench bench, string group) => bench.Do((table, effects) =>
        table.Commit(group, new MemberReference("", null, -1), [new(new(new TopicId(1), 0), new(1, 0, ""))], bench.Now, effects));
}
