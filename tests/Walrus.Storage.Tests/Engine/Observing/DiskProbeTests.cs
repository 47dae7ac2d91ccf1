using Walrus.Storage.Tests.Engine.Places;

namespace Walrus.Storage.Tests.Engine.Observing;

public sealed class DiskProbeTests
{
    [Theory]
    [EveryPlace]
    public async Task ProbeDisk_OfAWorkingDisk_ReturnsItsSpace(PlaceKind kind)
    {
        using TestStore store = new(kind);
        await using LogEngine engine = store.Open();

        DiskSpace space = (await engine.ProbeDiskAsync(flush: false)).ShouldNotBeNull();

        space.FreeBytes.ShouldBeInRange(1, space.TotalBytes - 1);
    }

    [Theory]
    [EveryPlace]
    public async Task ProbeDisk_OfAnIdleDiskThatHangs_FlushesAfterFiveSecondsAndWaits(PlaceKind kind)
    {
        using Place place = Place.New(kind);
        GateFileSystem gate = new(place.Files);
        using TestStore store = new(place, gate);
        await using LogEngine engine = store.Open();
        gate.Hold();
        await engine.ProbeDiskAsync(flush: false).AsTask().Soon();

        store.Time.Advance(TimeSpan.FromSeconds(5));
        Task probe = engine.ProbeDiskAsync(flush: false).AsTask();
        await gate.WaitForFlushAsync();
        store.Time.Advance(TimeSpan.FromSeconds(7));
        (bool, TimeSpan) whileHung = (probe.IsCompleted, engine.CurrentFlushDuration);
        gate.Release();
        await probe.Soon();

        whileHung.ShouldBe((false, TimeSpan.FromSeconds(7)));
        engine.CurrentFlushDuration.ShouldBe(TimeSpan.Zero);
    }
}
