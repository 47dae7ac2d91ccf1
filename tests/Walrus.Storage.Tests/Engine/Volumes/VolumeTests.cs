using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text;
using Walrus.Storage.Journal;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Engine.Volumes;

/// <summary>
/// File systems that write what is overwritten to another place, sectors that cannot be read, and directories that somebody takes away.
/// </summary>
public sealed class VolumeTests
{
    private const long VolumeBytes = 320L * 1024 * 1024;
    private const int EntryBytes = 4_000;
    private static readonly TopicName Logs = new("logs");

    /// <summary>Another program takes the last of the volume, under load; then there is room again.</summary>
    [Theory]
    [InlineData("btrfs")]
    [InlineData("xfs")]
    [Trait("Run", "long")]
    public Task Append_OnAVolumeThatCopiesOnWriteAndIsFilled_GoesOnWhenThereIsRoom(string type) => FillAsync(type, FsyncSchedule.SyncEach);

    /// <summary>The same with an engine that flushes by the 32 MiB.</summary>
    [Theory]
    [Trait("Run", "long")]
    [InlineData("btrfs")]
    [InlineData("xfs")]
    public Task AppendWithoutFlushes_OnSuchAVolume_GoesOnWhenThereIsRoom(string type) => FillAsync(type, FsyncSchedule.NoFsync);

    private static async Task FillAsync(string type, FsyncSchedule fsync)
    {
        using TempMount? mount = TempMount.TryCreateOnImage(type, VolumeBytes, out string reason);
        Assert.SkipWhen(mount is null, reason);
        string data = Path.Combine(mount.Path, "data");
        LogOptions options = Options(data) with { Fsync = fsync };
        List<byte[]> accepted = [];
        LogEngine engine = await LogEngine.OpenAsync(options);
        PartitionLog log = (await engine.CreateTopicAsync(Logs)).Partitions[0];
        await PutAsync(log, accepted, 300);

        // All that the journal has is shared with a copy from here on: overwriting it needs room.
        foreach (string file in Directory.GetFiles(Path.Combine(data, "journal")))
        {
            await Process.RunAsync("cp", ["--reflink=auto", file, Path.Combine(mount.Path, Path.GetFileName(file) + ".copy")]);
        }

        string ballast = Path.Combine(mount.Path, "ballast");
        Fill(ballast);
        Task more = Task.Run(() => PutUntilRefusedAsync(log, accepted));
        try
        {
            await more.WaitAsync(TimeSpan.FromSeconds(3));
        }
        catch (TimeoutException)
        {
            // It waits for room.
        }

        engine.State.ShouldBe(EngineState.Open, engine.Failure?.Message);
        File.Delete(ballast);
        await more.WaitAsync(TestStore.Patience);
        await PutAsync(log, accepted, 300);
        engine.Failure.ShouldBeNull();
        await engine.DisposeAsync();

        engine = await LogEngine.OpenAsync(options);
        List<byte[]> kept = engine.FindTopic(Logs)!.Partitions[0].ReadAll();
        kept.Count.ShouldBeGreaterThanOrEqualTo(accepted.Count);
        kept.Select(Convert.ToHexString).Intersect(accepted.Select(Convert.ToHexString)).Count().ShouldBe(accepted.Count);
        await engine.DisposeAsync();
    }

    /// <summary>Btrfs finds a changed byte by its own checksum, and then answers as a disk does whose sector is lost.</summary>
    [Fact]
    public async Task Open_WithASectorOfTheJournalThatCannotBeRead_SaysWhichFile()
    {
        using TempMount? mount = TempMount.TryCreateOnImage("btrfs", VolumeBytes, out string reason);
        Assert.SkipWhen(mount is null, reason);
        string data = Path.Combine(mount.Path, "data");
        string copy = Path.Combine(mount.Path, "copy");
        byte[] marked = Encoding.ASCII.GetBytes($"find me {Guid.NewGuid()} ".PadRight(EntryBytes, 'x'));
        await using (LogEngine engine = await LogEngine.OpenAsync(Options(data) with { Fsync = FsyncSchedule.SyncEach }))
        {
            PartitionLog log = (await engine.CreateTopicAsync(Logs)).Partitions[0];
            await PutAsync(log, [], 20);
            _ = await log.AppendAsync(marked);
            await PutAsync(log, [], 20);

            // As a killed process leaves it; and the copies are files of the usual kind, which have checksums.
            await Process.RunAsync("cp", ["-r", "--reflink=never", data, copy]);
        }

        Directory.Delete(data, recursive: true);
        mount.Change(image => Damage(image, marked.AsSpan(0, 40)));
        StorageException refusal = await Should.ThrowAsync<StorageException>(async () => await LogEngine.OpenAsync(Options(copy)));
        refusal.Message.ShouldContain(Path.Combine(copy, "journal"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [UnsupportedOSPlatform("windows", "Windows cannot delete or move a directory with an open file.")]
    public async Task Directory_DeletedOrReplacedUnderARunningEngine_IsAFailureWithinTenSeconds(bool isReplaced)
    {
        using TempDirectory at = new();
        string data = at.File("data");
        await using LogEngine engine = await LogEngine.OpenAsync(Options(data));
        PartitionLog log = (await engine.CreateTopicAsync(Logs)).Partitions[0];
        await PutAsync(log, [], 3);
        if (isReplaced)
        {
            Directory.Move(data, at.File("elsewhere"));
            Directory.CreateDirectory(data);
        }
        else
        {
            // Deleting takes several steps, and a file that the engine makes between them would fail it. The spare is the last one that it
            // makes.
            await TendedStore.UntilAsync(
                () => Directory.GetFiles(Path.Combine(data, "journal"), "*" + JournalFileName.UnfinishedSuffix).Length > 0, "a spare file");
            Directory.Delete(data, recursive: true);
        }

        if (!OperatingSystem.IsLinux())
        {
            return; // Nothing tells it there.
        }

        DirectoryMonitor.StorePlaceLookInterval.ShouldBeLessThan(TimeSpan.FromSeconds(10));
        StorageException failure = await engine.Failed.Soon();
        failure.ShouldBeOfType<StoreGoneException>().Path.ShouldBe(data);
        _ = await Should.ThrowAsync<EngineFailedException>(async () => await log.AppendAsync([1]));
    }

    [Fact]
    public async Task Directory_MovedUnderAnEngineThatNeedsANewFile_IsTheCauseOfItsFailure()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux says where an open file is");
        using TempDirectory at = new();
        string data = at.File("data");
        await using LogEngine engine = await LogEngine.OpenAsync(Options(data));
        PartitionLog log = (await engine.CreateTopicAsync(Logs)).Partitions[0];

        Directory.Move(data, at.File("elsewhere"));

        _ = await Should.ThrowAsync<EngineFailedException>(() => PutAsync(log, [], 1_000));
        engine.Failure.ShouldBeOfType<StoreGoneException>().Path.ShouldBe(data);
    }

    private static LogOptions Options(string directory) =>
        new() { Directory = directory, JournalFileBytes = 1024 * 1024, JournalFilesMax = 4 };

    private static async Task PutAsync(PartitionLog log, List<byte[]> accepted, int count)
    {
        using PeriodicTimer looks = new(TimeSpan.FromMilliseconds(50));
        for (int i = 0; i < count; i++)
        {
            byte[] value = Encoding.ASCII.GetBytes($"{Guid.NewGuid()} ".PadRight(EntryBytes, 'y'));
            while (true)
            {
                try
                {
                    _ = await log.AppendAsync(value);
                    break;
                }
                catch (DiskFullException)
                {
                    _ = await looks.WaitForNextTickAsync(); // It looks every second whether there is room.
                }
            }

            accepted.Add(value);
        }
    }

    private static async Task PutUntilRefusedAsync(PartitionLog log, List<byte[]> accepted)
    {
        try
        {
            for (int i = 0; i < 3_000; i++)
            {
                byte[] value = Encoding.ASCII.GetBytes($"{Guid.NewGuid()} ".PadRight(EntryBytes, 'z'));
                _ = await log.AppendAsync(value);
                accepted.Add(value);
            }
        }
        catch (DiskFullException)
        {
            // In words, and the engine goes on.
        }
    }

    /// <summary>Takes all that there is, as <c>dd</c> does.</summary>
    private static void Fill(string path)
    {
        using FileStream file = File.Create(path);
        for (int bytes = 1024 * 1024; bytes >= 4096; bytes /= 4)
        {
            byte[] some = new byte[bytes];
            Random.Shared.NextBytes(some);
            try
            {
                while (true)
                {
                    file.Write(some);
                    file.Flush(flushToDisk: bytes < 1024 * 1024);
                }
            }
            catch (IOException)
            {
                // No room for so many.
            }
        }
    }

    private static void Damage(string image, ReadOnlySpan<byte> marked)
    {
        using FileStream file = new(image, FileMode.Open, FileAccess.ReadWrite);
        byte[] piece = new byte[4 * 1024 * 1024];
        int found = 0;
        for (long at = 0; at < file.Length; at += piece.Length - marked.Length)
        {
            file.Position = at;
            int read = file.ReadAtLeast(piece, piece.Length, throwOnEndOfStream: false);
            for (int from = 0; piece.AsSpan(from, read - from).IndexOf(marked) is var index and >= 0; from += index + 1)
            {
                file.Position = at + from + index;
                file.WriteByte((byte)'F');
                found++;
            }
        }

        found.ShouldBeGreaterThan(0);
    }
}
