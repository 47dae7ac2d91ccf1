namespace Walrus.Cluster.Tests.Tiering;

public sealed class ClusterClockTests
{
    private const long Now = 1_800_000_000_000;
    private const long Ahead = Now + (365 * TimeSpan.MillisecondsPerDay);
    private const long Behind = Now - (365 * TimeSpan.MillisecondsPerDay);
    private const long Unreliable = 0;

    public static TheoryData<long?[], long> Confirmed => new()
    {
        { [Now], Now },
        { [Now, Now, Ahead], Now },
        { [Behind, Now, Now], Now },
        { [Now, null, Now + 5], Now + 5 },
        { [Now, Unreliable, Now], Now },
        { [Ahead, Now, null, Now, Now], Now },
        { [Behind, Now], Now },
    };

    public static TheoryData<long?[]> Unconfirmed => new()
    {
        new long?[] { Unreliable },
        new long?[] { Now, null, null },
        new long?[] { Now, null, Behind },
        new long?[] { Now, null, Ahead },
        new long?[] { Now, Unreliable, Ahead },
        new long?[] { Now, Now, null, null, Behind },
    };

    [Theory]
    [MemberData(nameof(Confirmed))]
    public void Confirm_MajorityAgreesOrNoClockIsMissing_ReturnsATimeThatIsNotEarly(long?[] clocks, long expected) =>
        ClusterClock.Confirm(clocks).ShouldBe(new EntryTimestamp(expected));

    [Theory]
    [MemberData(nameof(Unconfirmed))]
    public void Confirm_MissingClockWouldDecide_ReturnsNull(long?[] clocks) => ClusterClock.Confirm(clocks).ShouldBeNull();

    [Fact]
    public void FindSkew_ClocksDisagree_NamesTheEarliestAndTheLatestNode() =>
        FindSkew(Now, Ahead, null, Behind, Unreliable).ShouldBe(new ClockSkew(new NodeId(4), new NodeId(2), TimeSpan.FromDays(730)));

    [Theory]
    [InlineData(Now, Now + TimeSpan.MillisecondsPerHour)]
    [InlineData(Now, Unreliable)]
    [InlineData(Now, null)]
    [InlineData(Unreliable, null)]
    public void FindSkew_KnownClocksAgree_ReturnsNull(long first, long? second) => FindSkew(first, second).ShouldBeNull();

    private static ClockSkew? FindSkew(params long?[] clocks) =>
        ClockSkew.Find(clocks.Select(static (clock, index) => (new NodeId(index + 1), clock)), ClusterClock.Tolerance);
}
