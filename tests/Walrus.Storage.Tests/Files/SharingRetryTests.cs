namespace Walrus.Storage.Tests.Files;

public sealed class SharingRetryTests
{
    private const int InUse = 32;

    private readonly List<TimeSpan> _waits = [];

    [Fact]
    public void Run_FileIsClosedLater_Succeeds() =>
        SharingRetry.Run(() => _waits.Count < 3 ? throw new IOException("in use", InUse) : "done", [InUse], _waits.Add).ShouldBe("done");

    [Fact]
    public void Run_FileStaysOpen_ThrowsAfterAboutThreeSeconds()
    {
        Should.Throw<IOException>(() => SharingRetry.Run<bool>(() => throw new IOException("in use", InUse), [InUse], _waits.Add));

        _waits.Sum(static wait => wait.TotalSeconds).ShouldBeInRange(3, 4);
    }

    [Fact]
    public void Run_OtherError_DoesNotRetry()
    {
        Should.Throw<IOException>(() => SharingRetry.Run<bool>(() => throw new IOException("disk full", 28), [InUse], _waits.Add));

        _waits.ShouldBeEmpty();
    }
}
