using Walrus.Storage.Journal;

namespace Walrus.Storage.Tests.Journal;

/// <summary>How long the committer waits for callers to come back before it begins the next group.</summary>
public sealed class CommitDelayTests
{
    private const int Crowd = CommitDelay.GatherWaitersMin;
    private const long GroupBytes = 8_000;
    private static readonly TimeSpan GroupTime = TimeSpan.FromMilliseconds(2);

    [Theory]
    [InlineData(Crowd - 1, GroupBytes, "too few share a flush as it is")]
    [InlineData(Crowd, 0, "nothing was flushed for anybody")]
    public void Begin_WithoutACrowd_WaitsForNobody(int waiters, long groupBytes, string because) =>
        new CommitDelay().Begin(waiters, groupBytes, GroupTime, 0).ShouldBeFalse(because);

    [Fact]
    public void ShouldWait_UntilHalfOfAllAreBack_ThenNot()
    {
        CommitDelay gathering = new();
        gathering.Begin(Crowd, GroupBytes, GroupTime, stagedBytes: 500).ShouldBeTrue();
        gathering.ShouldWait(500, TimeSpan.Zero).ShouldBeTrue();
        gathering.ShouldWait(4_249, TimeSpan.Zero).ShouldBeTrue();
        gathering.ShouldWait(4_250, TimeSpan.Zero).ShouldBeFalse("half of the group and of those who were staged before");
    }

    [Fact]
    public void ShouldWait_WhenNobodyComes_EndsAfterItsLooks() => Looks(new CommitDelay(), 0).ShouldBe(CommitDelay.GatherLooksMax);

    [Fact]
    public void ShouldWait_EachTimeSomebodyComes_BeginsToCountAnew()
    {
        CommitDelay gathering = new();
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue();
        for (int i = 1; i < CommitDelay.GatherLooksMax; i++)
        {
            gathering.ShouldWait(0, TimeSpan.Zero).ShouldBeTrue();
        }

        gathering.ShouldWait(100, TimeSpan.Zero).ShouldBeTrue();
        for (int i = 1; i < CommitDelay.GatherLooksMax; i++)
        {
            gathering.ShouldWait(100, TimeSpan.Zero).ShouldBeTrue();
        }

        gathering.ShouldWait(100, TimeSpan.Zero).ShouldBeFalse();
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue("the delay let another append join");
    }

    [Fact]
    public void ShouldWait_AsLongAsTheLastGroupTook_EndsThoughSomebodyComesAtEachLook()
    {
        CommitDelay gathering = new();
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue();
        gathering.ShouldWait(100, GroupTime - TimeSpan.FromTicks(1)).ShouldBeTrue();
        gathering.ShouldWait(200, GroupTime).ShouldBeFalse("another flush would have been over by now");
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue("the delay let another append join");
    }

    [Fact]
    public void Begin_AfterWaitingInVain_SkipsMoreAndMoreGroups()
    {
        CommitDelay gathering = new();
        foreach (int expected in new[] { 1, 2, 4, 8, 16, 32, 64, CommitDelay.GatherGroupsSkippedMax, CommitDelay.GatherGroupsSkippedMax })
        {
            Looks(gathering, 0).ShouldBe(CommitDelay.GatherLooksMax);
            int skipped = 0;
            while (!gathering.Begin(Crowd, GroupBytes, GroupTime, 0))
            {
                skipped++;
            }

            skipped.ShouldBe(expected);
        }
    }

    [Fact]
    public void Begin_AfterAllCameBack_SkipsNothingAnyMore()
    {
        CommitDelay gathering = new();
        _ = Looks(gathering, 0);
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeFalse();
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue();
        gathering.ShouldWait(GroupBytes, TimeSpan.Zero).ShouldBeFalse();
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue();
        _ = Looks(gathering, 0);
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeFalse("no append joined during the delay");
        gathering.Begin(Crowd, GroupBytes, GroupTime, 0).ShouldBeTrue("for the first time since: one group");
    }

    private static int Looks(CommitDelay gathering, long stagedBytes)
    {
        _ = gathering.Begin(Crowd, GroupBytes, GroupTime, stagedBytes);
        int looks = 1;
        while (gathering.ShouldWait(stagedBytes, TimeSpan.Zero))
        {
            looks++;
        }

        return looks;
    }
}
