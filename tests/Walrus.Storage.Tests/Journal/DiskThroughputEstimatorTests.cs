using Walrus.Storage.Journal;

namespace Walrus.Storage.Tests.Journal;

public sealed class DiskThroughputEstimatorTests
{
    private const int Piece = 250_000;

    private readonly DiskThroughputEstimator _pace = new();
    private TimeSpan _now;

    [Theory]
    [InlineData(1, DiskThroughputEstimator.JournalBehindBytesMin)]
    [InlineData(40, 800_000)]
    [InlineData(125, 2_500_000)]
    [InlineData(1_000, 20_000_000)]
    [InlineData(10_000, (int)StagingBudget.StagedBytesMax)]
    public void Bytes_TheDiskIsTheLimit_AreWhatItTakesIn20Milliseconds(int megabytesPerSecond, int bytes)
    {
        Write(megabytesPerSecond, waitedShare: 1, seconds: 1);
        _pace.Bytes.ShouldBeInRange(bytes - 10, bytes + 10);
    }

    [Fact]
    public void Bytes_TheDiskSlowsDownAndRecovers_FollowWithinAQuarterOfASecond()
    {
        Write(1_000, waitedShare: 1, seconds: 1);
        Write(40, waitedShare: 1, seconds: 0.25);
        _pace.Bytes.ShouldBeInRange(799_990, 800_010);
        Write(1_000, waitedShare: 1, seconds: 0.25);
        _pace.Bytes.ShouldBeInRange(19_999_990, 20_000_010);
    }

    /// <summary>Otherwise the next burst would find a long queue before a slow disk, or a short one before a fast disk.</summary>
    [Theory]
    [InlineData(40)]
    [InlineData(1_000)]
    public void Bytes_ALightLoadOrAnIdleHour_StayAsTheLastBurstLeftThem(int megabytesPerSecond)
    {
        Write(megabytesPerSecond, waitedShare: 1, seconds: 1);
        int before = _pace.Bytes;
        _now += TimeSpan.FromHours(1);
        Write(2, waitedShare: 0, seconds: 10);
        _pace.Bytes.ShouldBeInRange(before - 10, before + 10);
    }

    [Fact]
    public void Bytes_TheWriterIsTheLimit_RiseOnlyToWhatTheDiskHasShown()
    {
        Write(200, waitedShare: 0, seconds: 1);
        _pace.Bytes.ShouldBeInRange(3_999_990, 4_000_010);
    }

    [Fact]
    public void Bytes_TheClockStandsStill_RiseToTheirBound()
    {
        for (int stretch = 0; stretch < 16; stretch++)
        {
            _pace.Observe(4 * _pace.Bytes, TimeSpan.Zero, TimeSpan.Zero);
        }

        _pace.Bytes.ShouldBe((int)StagingBudget.StagedBytesMax);
    }

    /// <summary>The window shrinks after a stall, so the engine asks at once for all pieces that have arrived meanwhile.</summary>
    [Fact]
    public void Bytes_AWholeWindowIsConfirmedAtOnceAfterAStall_StayBelowTheRateOfTheDisk()
    {
        Write(500, waitedShare: 1, seconds: 2);
        int steady = _pace.Bytes;
        _now += TimeSpan.FromSeconds(1);
        _pace.Observe(Piece, TimeSpan.FromSeconds(1), _now);
        for (int confirmed = 0; confirmed < steady; confirmed += Piece)
        {
            _now += TimeSpan.FromMicroseconds(5);
            _pace.Observe(Piece, TimeSpan.FromMicroseconds(5), _now);
        }

        _pace.Bytes.ShouldBeLessThan(steady);
    }

    [Fact]
    public void Bytes_AStretchHasNeitherBytesNorAWait_StayAsTheyAre()
    {
        _pace.Observe(bytes: 0, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        _pace.Bytes.ShouldBe(DiskThroughputEstimator.JournalBehindBytesAtFirst);
    }

    private void Write(int megabytesPerSecond, double waitedShare, double seconds)
    {
        TimeSpan each = TimeSpan.FromSeconds(Piece / (megabytesPerSecond * 1e6));
        for (TimeSpan until = _now + TimeSpan.FromSeconds(seconds); _now < until;)
        {
            _now += each;
            _pace.Observe(Piece, each * waitedShare, _now);
        }
    }
}
