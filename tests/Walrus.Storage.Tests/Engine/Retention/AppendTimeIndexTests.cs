using Walrus.Storage.Format;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Tests.Engine.Retention;

public sealed class AppendTimeIndexTests
{
    private static readonly long Step = (long)AppendTimeBody.StoredTimeStep.TotalMilliseconds;

    /// <summary>
    /// Entries that come as they like over months: none is ever taken for older than it is, nor for much younger, and what is kept of it is
    /// little.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void With_OverALongTime_SaysOfEachEntryAboutHowOldItIs(int seed)
    {
        Random random = new(seed);
        AppendTimeIndex times = AppendTimeIndex.None;
        List<long> stored = [];
        long now = 1_000_000;
        long marked = long.MinValue;
        for (int i = 0; i < 20_000; i++)
        {
            now += random.Next(4) == 0 ? random.NextInt64(1, seed * 3_600_000L) : random.Next(3_000);
            if (now - marked >= Step || marked == long.MinValue)
            {
                times = times.With(new Offset(stored.Count), now);
                marked = now;
            }

            stored.Add(now);
            if (random.Next(2_000) == 0)
            {
                int end = random.Next(Math.Max(0, stored.Count - 50), stored.Count);
                stored.RemoveRange(end, stored.Count - end);
                times = times.CutTo(new Offset(end));
                marked = long.MinValue;
            }
        }

        times.Spans.Count.ShouldBeLessThan(AppendTimeIndex.StoredSpansMax);
        for (int at = 0; at < stored.Count; at++)
        {
            long age = now - stored[at];
            (times.FirstAfter(stored[at] - 1) is { } first && first.Value <= at).ShouldBeTrue($"entry {at} is younger than {age + 1} ms");
            long old = stored[at] + Step + (age / 10);
            (times.FirstAfter(old) is not { } young || young.Value > at).ShouldBeTrue($"entry {at} is older than {now - old} ms");
        }
    }

    [Fact]
    public void From_AndWithin_KeepWhatSpeaksOfTheRest()
    {
        AppendTimeIndex times = AppendTimeIndex.None.With(new Offset(5), 10_000).With(new Offset(9), 20_000).With(new Offset(12), 30_000);
        times.From(new Offset(10)).Spans.Select(span => span.From.Value).ShouldBe([9, 12]);
        times.From(new Offset(99)).Spans.ShouldHaveSingleItem().From.ShouldBe(new Offset(12));
        times.Within(2).Spans.ShouldBe(
            [new AppendTimeRange(new Offset(5), 10_000, 20_000), new AppendTimeRange(new Offset(12), 30_000, 30_000)]);
        times.NotAfter(15_000).Spans.ShouldAllBe(span => span.Last <= 15_000);
        times.CutTo(new Offset(9)).Spans.ShouldHaveSingleItem();
        times.FirstAfter(40_000).ShouldBeNull();
    }
}
