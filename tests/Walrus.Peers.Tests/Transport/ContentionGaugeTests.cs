namespace Walrus.Peers.Tests.Transport;

public sealed class ContentionGaugeTests
{
    private readonly ContentionGauge _gauge = new();

    /// <summary>In a pattern, q is a queued event, h one during a handler, and a dot a lone one.</summary>
    [Theory]
    [InlineData("q...", 1_000, false)]
    [InlineData("h..", 1_000, false)]
    [InlineData("q", 30, false)]
    [InlineData("q.", 1_000, true)]
    [InlineData("hh.", 1_000, true)]
    public void IsHigh_AfterRepeatedEvents_FollowsLastingContention(string pattern, int times, bool expected)
    {
        Add(pattern, times);

        _gauge.IsHigh.ShouldBe(expected);
    }

    [Fact]
    public void IsHigh_SoonAfterALongOverload_IsFalse()
    {
        Add("q", 100_000);
        Add(".", 200);

        _gauge.IsHigh.ShouldBeFalse();
    }

    private void Add(string pattern, int times)
    {
        foreach (char kind in string.Concat(Enumerable.Repeat(pattern, times)))
        {
            _gauge.Add(isQueued: kind == 'q', isHandlerRunning: kind == 'h');
        }
    }
}
