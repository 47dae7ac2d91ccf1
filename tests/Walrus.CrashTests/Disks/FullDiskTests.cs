using Walrus.Client;
using Walrus.CrashTests.Processes;
using Walrus.Testing.Processes;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.CrashTests.Disks;

/// <summary>A disk that is really full, and has room again: a small file system of its own.</summary>
public sealed class FullDiskTests
{
    private const int BallastBytes = 6 * 1024 * 1024;

    // Entries have about 600 bytes, journal files 1 MiB.
    private const int EntriesBeyondAFile = 2_500;

    [Theory]
    [InlineData("each")]
    [InlineData("200ms")]
    public Task Put_OnAFullDisk_IsRefusedUntilThereIsRoom_AndNothingAcceptedIsLost(string fsync) => FillAndFreeAsync(fsync);

    /// <summary>This case differs from "200ms" only in having no background flush, which does nothing on tmpfs.</summary>
    [Fact]
    [Trait("Run", "long")]
    public Task Put_OnAFullDiskWithoutFlushes_IsRefusedUntilThereIsRoom_AndNothingAcceptedIsLost() => FillAndFreeAsync("none");

    private static async Task FillAndFreeAsync(string fsync)
    {
        using TempMount? mount = TempMount.TryCreate("tmpfs", "size=32m", out string reason);
        Assert.SkipWhen(mount is null, reason);
        NodeSettings settings = NodeSettings.SmallJournal(Path.Combine(mount.Path, "data")) with { Fsync = fsync };
        Ballast first = new(Path.Combine(mount.Path, "ballast-1"), BallastBytes);
        Ballast second = new(Path.Combine(mount.Path, "ballast-2"), BallastBytes);
        AcceptedEntries entries = new();
        await using (NodeProcess node = await NodeProcess.StartAsync(settings))
        {
            await using WalrusClient client = node.Connect();
            ServerErrorException refusal = await entries.PutUntilRefusedAsync(client);
            refusal.Message.ShouldContain("No space left");
            refusal.Message.ShouldContain(mount.Path);
            await CheckReadsGoOnAsync(client, entries, isFull: true);
            (await entries.PutUntilRefusedAsync(client)).Message.ShouldContain("No space left");

            first.Drop();
            await entries.PutUntilAcceptedAsync(client);
            await CheckReadsGoOnAsync(client, entries, isFull: false);

            // More than the rest of the journal file that was being written: the engine has found the room that was made.
            await entries.PutUntilAcceptedAsync(client, EntriesBeyondAFile);
            await entries.PutUntilRefusedAsync(client);
            await CheckReadsGoOnAsync(client, entries, isFull: true);
            await node.KillAsync();
        }

        second.Drop();
        await using NodeProcess restarted = await NodeProcess.StartAsync(settings);
        await using WalrusClient after = restarted.Connect();
        await entries.VerifyAsync(after);
        await entries.PutUntilAcceptedAsync(after);
        await CheckReadsGoOnAsync(after, entries, isFull: false);
        await entries.VerifyAsync(after);
    }

    [Fact]
    public async Task Start_OnAFullDisk_IsRefusedOrTakesNothing_AndWithRoomEverythingIsThere()
    {
        using TempMount? mount = TempMount.TryCreate("tmpfs", "size=16m", out string reason);
        Assert.SkipWhen(mount is null, reason);
        NodeSettings settings = NodeSettings.SmallJournal(Path.Combine(mount.Path, "data"));
        Ballast ballast = new(Path.Combine(mount.Path, "ballast"), BallastBytes);
        AcceptedEntries entries = new();
        await using (NodeProcess node = await NodeProcess.StartAsync(settings))
        {
            await using WalrusClient client = node.Connect();
            await entries.PutUntilRefusedAsync(client);
            await node.KillAsync();
        }

        await StartInVainAsync(settings);

        ballast.Drop();
        await using NodeProcess restarted = await NodeProcess.StartAsync(settings);
        await using WalrusClient after = restarted.Connect();
        await entries.VerifyAsync(after);
        await entries.PutUntilAcceptedAsync(after);
    }

    /// <summary>
    /// Another program has taken the last byte since the node was killed: it starts all the same, so that somebody can make room through
    /// it.
    /// </summary>
    [Theory]
    [InlineData("tmpfs")]
    [InlineData("ext4")]
    [InlineData("btrfs")]
    [InlineData("xfs")]
    [Trait("Run", "long")]
    public async Task Start_OnAVolumeThatAnotherProgramHasFilled_ServesWhatIsThereAndTakesMoreWhenThereIsRoom(string type)
    {
        using TempMount? mount = type == "tmpfs"
            ? TempMount.TryCreate(type, "size=32m", out string reason)
            : TempMount.TryCreateOnImage(type, 320 * 1024 * 1024, out reason);
        Assert.SkipWhen(mount is null, reason);
        NodeSettings settings = NodeSettings.SmallJournal(Path.Combine(mount.Path, "data"));
        AcceptedEntries entries = new();
        await using (NodeProcess node = await NodeProcess.StartAsync(settings))
        {
            await using WalrusClient client = node.Connect();
            for (int accepted = 0; accepted < 100; accepted++)
            {
                await entries.PutUntilAcceptedAsync(client);
            }

            await node.KillAsync();
        }

        Ballast all = Ballast.OfAllThatIsFree(Path.Combine(mount.Path, "ballast"));
        await using NodeProcess restarted = await NodeProcess.StartAsync(settings);
        await using WalrusClient after = restarted.Connect();
        await entries.VerifyAsync(after);
        (await entries.PutUntilRefusedAsync(after)).Message.ShouldContain("No space left");

        all.Drop();
        await entries.PutUntilAcceptedAsync(after);
        await entries.VerifyAsync(after);
    }

    /// <summary>
    /// The journal's files share their blocks with a copy, where the file system can do that, so that overwriting them needs room. A
    /// container's own files lie on an overlay, which does not tell what is below it.
    /// </summary>
    [Theory]
    [Trait("Run", "long")]
    [InlineData("btrfs", false, "each")]
    [InlineData("btrfs", false, "none")]
    [InlineData("xfs", false, "each")]
    [InlineData("xfs", false, "none")]
    [InlineData("btrfs", true, "none")]
    [InlineData("xfs", true, "none")]
    [InlineData("ext4", true, "none")]
    public async Task Put_WhileAnotherProgramFillsTheVolume_GoesOnWhenThereIsRoom_AndNothingAcceptedIsLost(
        string type, bool isOverlaid, string fsync)
    {
        using TempMount? volume = TempMount.TryCreateOnImage(type, 320 * 1024 * 1024, out string reason);
        Assert.SkipWhen(volume is null, reason);
        string Below(string name) => Directory.CreateDirectory(Path.Combine(volume.Path, name)).FullName;
        using TempMount? overlay = isOverlaid
            ? TempMount.TryCreate("overlay", $"lowerdir={Below("lower")},upperdir={Below("upper")},workdir={Below("work")}", out reason)
            : null;
        Assert.SkipWhen(isOverlaid && overlay is null, reason);
        string top = (overlay ?? volume).Path;
        NodeSettings settings = NodeSettings.SmallJournal(Path.Combine(top, "data")) with { Fsync = fsync };
        AcceptedEntries entries = new();
        await using (NodeProcess node = await NodeProcess.StartAsync(settings))
        {
            await using WalrusClient client = node.Connect();
            for (int accepted = 0; accepted < EntriesBeyondAFile; accepted++)
            {
                await entries.PutUntilAcceptedAsync(client);
            }

            await RunAsync("cp", "-r", "--reflink=auto", Path.Combine(settings.DataDirectory, "journal"), Path.Combine(top, "copy"));
            using CancellationTokenSource hasRoom = new();
            Task load = Task.Run(() => entries.PutUntilAsync(client, hasRoom.Token));
            await RunAsync("dd", "if=/dev/zero", $"of={Path.Combine(top, "ballast")}", "bs=64k", "conv=fsync");
            // The last blocks.
            await RunAsync("dd", "if=/dev/zero", $"of={Path.Combine(top, "ballast")}", "bs=4k", "oflag=append,dsync", "conv=notrunc");
            await entries.UntilNoneIsAcceptedAsync();

            File.Delete(Path.Combine(top, "ballast"));
            await hasRoom.CancelAsync();
            await load.WaitAsync(Wait.Timeout);
            await entries.PutUntilAcceptedAsync(client);
            await entries.VerifyAsync(client);
            await node.KillAsync();
        }

        await using NodeProcess restarted = await NodeProcess.StartAsync(settings);
        await using WalrusClient after = restarted.Connect();
        await entries.VerifyAsync(after);

        static async Task RunAsync(string program, params string[] arguments)
        {
            await using ChildProcess process = ChildProcess.Start(program, arguments, Path.GetTempPath());
            _ = await process.FinishAsync();
        }
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Stop_OnAFullDisk_EndsAndLosesNothing()
    {
        using TempMount? mount = TempMount.TryCreate("tmpfs", "size=16m", out string reason);
        Assert.SkipWhen(mount is null, reason);
        NodeSettings settings = NodeSettings.SmallJournal(Path.Combine(mount.Path, "data"));
        Ballast ballast = new(Path.Combine(mount.Path, "ballast"), BallastBytes);
        AcceptedEntries entries = new();
        await using (NodeProcess node = await NodeProcess.StartAsync(settings))
        {
            await using WalrusClient client = node.Connect();
            await entries.PutUntilRefusedAsync(client);
            (await node.StopAsync()).ShouldBe(0, node.Log);
        }

        ballast.Drop();
        await using NodeProcess restarted = await NodeProcess.StartAsync(settings);
        await using WalrusClient after = restarted.Connect();
        await entries.VerifyAsync(after);
    }

    /// <summary>
    /// Whether there is room for what a start writes depends on where in its files the store was: without it the start is refused; with it
    /// nothing is accepted but for want of room.
    /// </summary>
    private static async Task StartInVainAsync(NodeSettings settings)
    {
        await using ChildProcess process = NodeProcess.Launch(settings);
        Task ready = process.Output.FindAsync(line => line.StartsWith("walrus ready", StringComparison.Ordinal));
        Task said = process.Errors.FindAsync(line => line.Contains("No space left", StringComparison.Ordinal));
        await said;
        process.Kill();
        await process.WaitForExitAsync();
        await ready.ContinueWith(static _ => { }, TaskScheduler.Default);
    }

    private static async Task CheckReadsGoOnAsync(WalrusClient client, AcceptedEntries entries, bool isFull)
    {
        await entries.FetchAsync(client, 0);
        await entries.FetchAsync(client, entries.Count / 2);
        await entries.FetchAsync(client, entries.Count - 1);
        (await client.StateAsync(AcceptedEntries.Topic)).Partitions[0].EndOffset.ShouldBe(entries.Count);
        await (isFull ? entries.GetAsync(client, mayBeRefused: true) : entries.GetUntilGivenAsync(client));
    }
}
