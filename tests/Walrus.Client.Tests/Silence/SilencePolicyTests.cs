namespace Walrus.Client.Tests.Silence;

public sealed class SilencePolicyTests
{
    private const int Ticks = 200;

    [Fact]
    public void Tick_FrozenNode_LeavesWithinTheTimeout() =>
        TickOfLeaving(probeTicks: Ticks).ShouldBe(SilencePolicy.TicksPerTimeout - 1);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(6)]
    public void Tick_ProbesGetResponses_NeverLeaves(int probeTicks) => TickOfLeaving(probeTicks).ShouldBeNull();

    [Fact]
    public void Tick_NoOtherNodeResponds_NeverLeaves() => TickOfLeaving(probeTicks: Ticks, isAlone: true).ShouldBeNull();

    [Fact]
    public void Tick_DeadMachineBehindALoadBalancer_LeavesAlthoughProbesGetResponses() =>
        TickOfLeaving(probeTicks: 1, new SilenceFacts { IsHostSilent = true }).ShouldBe(SilencePolicy.TicksPerTimeout - 1);

    [Fact]
    public void Tick_NodeThatAnotherConnectionHasLeft_LeavesAtTheSecondTick() =>
        TickOfLeaving(probeTicks: Ticks, new SilenceFacts { IsReportedSilent = true }).ShouldBe(2);

    [Fact]
    public void Tick_TcpHandshakeGetsNoResponse_LeavesAtTheThirdTick() =>
        TickOfLeaving(probeTicks: 1, new SilenceFacts { IsConnecting = true }).ShouldBe(3);

    [Fact]
    public void Tick_ReportedNodeHasRecovered_NeverLeaves() =>
        TickOfLeaving(probeTicks: 1, new SilenceFacts { IsReportedSilent = true }).ShouldBeNull();

    [Fact]
    public void Tick_DuringAFollowersLongPoll_StartsNoProbe()
    {
        SilencePolicy policy = new();
        for (int tick = 1; tick <= SilencePolicy.LongPollTicks; tick++)
        {
            policy.Tick(default).ShouldBe(default);
        }
    }

    [Theory]
    [InlineData(5_000, 1_000, 2_000, true)]
    [InlineData(5_000, 1_000, 1_000, false)] // The peer's buffer is full.
    [InlineData(1_100, 1_000, 1_500, false)] // A frozen node's kernel acknowledges a trickle of requests.
    public void IsUploadingSince_Acknowledgements_CountOnlyWhileABacklogDrains(long written, long before, long after, bool expected) =>
        new TcpStatus(10_000, after, 0).IsUploadingSince(new TcpStatus(written, before, 0)).ShouldBe(expected);

    /// <summary>Simulates a node that responds to a probe after <paramref name="probeTicks"/>. A search takes one tick.</summary>
    private static int? TickOfLeaving(int probeTicks, SilenceFacts facts = default, bool isAlone = false)
    {
        SilencePolicy policy = new();
        SilenceDecision decision = default;
        int respondsAt = 0;
        for (int tick = 1; tick <= Ticks; tick++)
        {
            decision = policy.Tick(facts with { IsProbePending = tick < respondsAt, HasReplacement = decision.Searches && !isAlone });
            if (decision.Leaves)
            {
                return tick;
            }

            if (decision.StartsProbe)
            {
                respondsAt = tick + probeTicks;
            }
        }

        return null;
    }
}
