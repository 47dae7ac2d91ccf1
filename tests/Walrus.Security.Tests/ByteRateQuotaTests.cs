namespace Walrus.Security.Tests;

public sealed class ByteRateQuotaTests
{
    [Fact]
    public void Take_ASecondsWorth_IsFree_AndWhatComesOnTopIsWaitedFor()
    {
        ByteRateQuota bound = new();
        TimeSpan start = TimeSpan.FromHours(1);
        bound.Take(1000, 1000, start).ShouldBe(TimeSpan.Zero);
        bound.Take(500, 1000, start).ShouldBe(TimeSpan.FromSeconds(0.5));
        bound.Take(0, 1000, start + TimeSpan.FromSeconds(0.5)).ShouldBe(TimeSpan.Zero);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(5_000)]
    public void Take_ByAClientThatWaitsAsTold_ComesToTheBound(int piece)
    {
        const int PerSecond = 10_000;
        ByteRateQuota bound = new();
        TimeSpan now = TimeSpan.FromDays(3);
        TimeSpan began = now;
        long taken = 0;
        while (now - began < TimeSpan.FromMinutes(1))
        {
            taken += piece;
            now += bound.Take(piece, PerSecond, now) + TimeSpan.FromMicroseconds(1);
        }

        (taken / (now - began).TotalSeconds).ShouldBeInRange(PerSecond * 0.98, PerSecond * 1.1);
    }
}
