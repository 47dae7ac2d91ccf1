using System.Diagnostics;
using Walrus.Storage.Files;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Files;

public sealed class SpaceReclaimerTests : IDisposable
{
    private const int Step = SpaceReclaimer.StepBytes;
    private const int Length = (3 * Step) + 100;

    private readonly TempDirectory _directory = new();
    private readonly OsFileSystem _files = new(JournalBackend.Positioned);
    private readonly List<(bool Exists, int Freed)> _steps = [];
    private readonly string _path;
    private readonly IFile _file;

    public SpaceReclaimerTests()
    {
        _path = _directory.File("pack");
        _file = _files.Open(_path, FileOpening.New);
        _file.Write(0, Enumerable.Repeat((byte)1, Length).ToArray());
    }

    public void Dispose()
    {
        _file.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Delete_OfALargeFile_RemovesTheNameAndThenFreesItInSteps()
    {
        Reclaimer().Delete(_path, 3 * Step);

        _steps.ShouldBe([(false, Step), (false, 2 * Step), (false, 3 * Step)]);
        FreedBytes().ShouldBe(3 * Step);
    }

    [Fact]
    public void Delete_WithAPowerLossAfterAnyStep_LeavesNoFileWithHoles()
    {
        SimFileSystem disk = new(sectorBytes: 64 * 1024);
        disk.CreateDirectory("/packs");
        using (IFile file = disk.Open("/packs/pack", FileOpening.New))
        {
            file.Write(0, Enumerable.Repeat((byte)1, Length).ToArray());
            file.Flush();
        }

        disk.FlushDirectory("/packs");
        List<SimFileSystem> crashed = [];

        new SpaceReclaimer(disk, static () => false, () => crashed.Add(disk.CrashLosingUnflushed())).Delete("/packs/pack", Length);

        crashed.Select(static survivor => survivor.List("/packs").Count).ShouldBe([0, 0, 0]);
    }

    [Fact]
    public void Delete_WhenSpaceBecomesUrgent_FreesTheRestAtOnce()
    {
        Reclaimer(urgentAfterSteps: 1).Delete(_path, Length);

        _steps.ShouldBe([(false, Step)]);
        FreedBytes().ShouldBe(Length);
    }

    [Fact]
    public async Task Delete_OfAFileWithAHardLink_KeepsTheData()
    {
        SpaceReclaimer reclaimer = Reclaimer();
        await Process.RunAsync("ln", [_path, _directory.File("copy")]);

        reclaimer.Delete(_path, Length);

        _files.List(_directory.Path).ShouldBe(["copy"]);
        FreedBytes().ShouldBe(0);
    }

    [Fact]
    public void PunchHole_WithUnalignedRanges_FreesExactlyThoseAndCountsThemTogether()
    {
        SpaceReclaimer reclaimer = Reclaimer();

        reclaimer.PunchHole(_file, 7, Step / 2).ShouldBeTrue();
        reclaimer.PunchHole(_file, Step - 9, Step).ShouldBeTrue();

        _steps.ShouldBe([(true, Step + (Step / 2))]);
        byte[] content = File.ReadAllBytes(_path);
        (Array.IndexOf(content, (byte)0), Array.LastIndexOf(content, (byte)0)).ShouldBe((7, (2 * Step) - 10));
    }

    private SpaceReclaimer Reclaimer(int urgentAfterSteps = int.MaxValue)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs Linux.");
        return new SpaceReclaimer(_files, () => _steps.Count >= urgentAfterSteps, () => _steps.Add((File.Exists(_path), FreedBytes())));
    }

    private int FreedBytes()
    {
        byte[] content = new byte[Length];
        _file.ReadExactly(0, content);
        return content.AsSpan().Count((byte)0);
    }
}
