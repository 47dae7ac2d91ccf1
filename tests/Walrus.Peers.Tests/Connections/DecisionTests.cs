namespace Walrus.Peers.Tests.Connections;

/// <summary>The small decisions: silence, back-off, credit, requests' deadlines.</summary>
public sealed class DecisionTests
{
    [Theory]
    [InlineData(0, 0, 900, LivenessAction.None)]
    [InlineData(0, 0, 1000, LivenessAction.Ping)]
    [InlineData(4000, 4500, 5000, LivenessAction.None)]
    [InlineData(0, 4900, 5000, LivenessAction.GiveUp)]
    [InlineData(Liveness.NotWaiting, 0, 90_000, LivenessAction.Ping)]
    [InlineData(Liveness.NotWaiting, 89_500, 90_000, LivenessAction.None)]
    internal void Liveness_ByWhatPassed_SaysWhatToDo(long waitingSinceMs, long sentAtMs, long nowMs, LivenessAction duty)
    {
        Liveness liveness = new(PeerOptions.KeepAliveDefault, PeerOptions.IdleDefault);
        long waiting = waitingSinceMs == Liveness.NotWaiting ? waitingSinceMs : Ticks(waitingSinceMs);
        liveness.Judge(waiting, Ticks(sentAtMs), Ticks(nowMs), new ManualTime()).ShouldBe(duty);
    }

    [Fact]
    public void Liveness_OfTheLanes_TheUrgentOneIsGivenUpFirst()
    {
        ManualTime time = new();
        Liveness urgent = Liveness.Of(TestNode.Options(1), PeerLane.Urgent);
        urgent.Deadline(Ticks(500), time).ShouldBe(Ticks(5_500));
        urgent.Deadline(Liveness.NotWaiting, time).ShouldBe(long.MaxValue);
        urgent.Judge(Ticks(0), Ticks(0), Ticks(950), time).ShouldBe(LivenessAction.Ping);
        Liveness bulk = Liveness.Of(TestNode.Options(1), PeerLane.Bulk);
        bulk.Deadline(Ticks(0), time).ShouldBe(Ticks(5_000 * Liveness.QuietLaneFactor));
        bulk.Judge(Ticks(0), Ticks(0), Ticks(950), time).ShouldBe(LivenessAction.None);
    }

    [Fact]
    public void Liveness_AfterAPauseOfItsOwn_CountsThatMuchLess()
    {
        Liveness liveness = new(PeerOptions.KeepAliveDefault, PeerOptions.IdleDefault);
        long excused = Liveness.After(0, TimeSpan.FromSeconds(2), new ManualTime());
        liveness.Judge(excused, Ticks(6_900), Ticks(6_999), new ManualTime()).ShouldBe(LivenessAction.None);
        liveness.Judge(excused, Ticks(6_900), Ticks(7_000), new ManualTime()).ShouldBe(LivenessAction.GiveUp);
    }

    [Fact]
    public void Backoff_FailureAfterFailure_DoublesToTheLongest()
    {
        Backoff backoff = new(LinkLane.BackoffMin, LinkLane.BackoffMax, () => 0);
        TimeSpan expected = LinkLane.BackoffMin;
        for (int i = 0; i < 12; i++)
        {
            backoff.Next().ShouldBe(expected);
            expected = TimeSpan.FromTicks(Math.Min(expected.Ticks * 2, LinkLane.BackoffMax.Ticks));
        }

        expected.ShouldBe(LinkLane.BackoffMax);
        backoff.Next(wasStable: false).ShouldBe(LinkLane.BackoffMax);
        backoff.Next(wasStable: true).ShouldBe(LinkLane.BackoffMin);
        backoff.Next().ShouldBe(LinkLane.BackoffMin * 2);
        backoff.Reset();
        backoff.Next().ShouldBe(LinkLane.BackoffMin);
    }

    [Fact]
    public void Backoff_Jitter_ShortensByUpToAHalf()
    {
        new Backoff(LinkLane.BackoffMin, LinkLane.BackoffMax, () => 1).Next().ShouldBe(LinkLane.BackoffMin / 2);
        new Backoff(LinkLane.BackoffMin, LinkLane.BackoffMax, () => 0.5).Next().ShouldBe(LinkLane.BackoffMin * 0.75);
    }

    [Fact]
    public void RequestTable_Deadlines_TakeOutWhatIsDueOnce()
    {
        RequestTable<string> table = new(3);
        ulong first = table.Add("first", 10);
        ulong second = table.Add("second", 20);
        ulong third = table.Add("third", long.MaxValue);
        table.HasRoom.ShouldBeFalse();
        table.TakeExpired(9, out long next).ShouldBeNull();
        next.ShouldBe(10);
        table.TakeExpired(10, out next).ShouldBe([(first, "first")]);
        table.Take(first).ShouldBeNull();
        table.WasIssued(first).ShouldBeTrue();
        table.WasIssued(table.Next).ShouldBeFalse();
        table.WasIssued(0).ShouldBeFalse();
        table.TakeExpired(15, out next).ShouldBeNull();
        next.ShouldBe(20);
        table.Take(third).ShouldBe("third");
        table.TakeExpired(long.MaxValue, out _).ShouldBe([(second, "second")]);
        table.Count.ShouldBe(0);
    }

    [Fact]
    public void RefusalText_TooLongOrSpoilt_IsCutBetweenCharactersAndCleaned()
    {
        byte[] cut = PeerErrorText.Write(new string('x', PeerReply.RefusalTextBytesMax - 1) + "ä");
        cut.Length.ShouldBe(PeerReply.RefusalTextBytesMax - 1);
        PeerErrorText.Read(new System.Buffers.ReadOnlySequence<byte>([65, 10, 0xFF, 27])).ShouldBe("A?\uFFFD?");
        PeerErrorText.Read(new System.Buffers.ReadOnlySequence<byte>(new byte[10_000])).Length.ShouldBe(PeerReply.RefusalTextBytesMax);
    }

    private static long Ticks(long milliseconds) => TimeSpan.FromMilliseconds(milliseconds).Ticks;
}
