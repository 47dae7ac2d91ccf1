using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Walrus.Storage;
using Walrus.Storage.Packing;

namespace Walrus.Benchmarks.Sustained;

/// <summary>
/// One partition of 16 that were written in turns by batches, read from its beginning: out of journal files that were kept as they are, and
/// out of packs. Both take turns, from the disk and then from the page cache.
/// </summary>
internal static partial class InterleavedReads
{
    public const string Name = "sustained-reads";

    private const int Topics = 16;
    private const int EntryBytes = 1_024;
    private const int ReadBytes = 256 * 1024;
    private const long StoredBytes = 2_000_000_000;
    private const int AdviceNotNeeded = 4;

    /// <summary>The shortest turn with which files are kept, and a long one.</summary>
    private static readonly int[] TurnBytes = [ArchivePolicy.KeptStretchBytesMin, 256 * 1024];

    public static async Task MeasureAsync(BenchOptions options)
    {
        foreach (int turnBytes in TurnBytes)
        {
            string directory = Path.Combine(options.Directory, "interleaved");
            await CompareAsync(directory, turnBytes, options.Runs);
            Directory.Delete(directory, recursive: true);
        }
    }

    private static async Task CompareAsync(string directory, int turnBytes, int runs)
    {
        await using LogEngine kept =
            await FillAsync(new LogOptions { Directory = Path.Combine(directory, "kept"), Fsync = FsyncSchedule.NoFsync }, turnBytes);
        await using LogEngine packed =
            await FillAsync(new LogOptions { Directory = Path.Combine(directory, "packed"), Fsync = FsyncSchedule.SyncEach }, turnBytes);

        // An opened store goes on packing its full journal files, and deletes some of them.
        ProcessWrites.AwaitQuiet(ProcessWrites.Quiet);
        await CalmDisk.AwaitAsync(directory);
        foreach (bool isCold in OperatingSystem.IsLinux() ? [true, false] : (bool[])[false])
        {
            (double Kept, double Packed)[] rates = [.. Enumerable.Range(0, runs).Select(_ => (Rate(kept, isCold), Rate(packed, isCold)))];
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"one of {Topics} partitions in turns of {turnBytes / 1024,3} KiB, from the {(isCold ? "disk" : "page cache"),-10}  kept "
                    + $"files {Median(rates.Select(static run => run.Kept)),6:N0} MB/s  packs "
                    + $"{Median(rates.Select(static run => run.Packed)),6:N0} MB/s  ratio "
                    + $"{Median(rates.Select(static run => run.Kept / run.Packed)):N2}"));
        }

        double Rate(LogEngine engine, bool isCold)
        {
            PartitionLog log = engine.Topics[Topics / 2].Partitions[0];
            if (isCold)
            {
                LeavePageCache(directory);
            }
            else
            {
                _ = ReadAll(log);
            }

            long started = Stopwatch.GetTimestamp();
            return ReadAll(log) / 1e6 / Stopwatch.GetElapsedTime(started).TotalSeconds;
        }
    }

    /// <summary>Returns the store opened anew, as a node finds it after a restart.</summary>
    private static async Task<LogEngine> FillAsync(LogOptions log, int turnBytes)
    {
        await using (LogEngine engine = await LogEngine.OpenAsync(log))
        {
            PartitionLog[] logs = [.. Enumerable.Range(0, Topics).Select(i => engine.CreateTopic(new TopicName($"t{i:d2}")).Partitions[0])];
            NewEntry[] batch = [.. Enumerable.Repeat(new NewEntry(new byte[EntryBytes]), turnBytes / EntryBytes)];
            for (long bytes = 0; bytes < StoredBytes; bytes += (long)turnBytes * Topics)
            {
                _ = await Task.WhenAll(logs.Select(each => each.AppendAsync(batch).AsTask()));
            }
        }

        return await LogEngine.OpenAsync(log);
    }

    private static long ReadAll(PartitionLog log)
    {
        long bytes = 0;
        for (Offset at = log.Start; ;)
        {
            using ReadResult read = log.Read(at, ReadBytes, Visibility.Written);
            if (read.Outcome != ReadOutcome.Entries)
            {
                return bytes;
            }

            bytes += read.Bytes;
            at = read.Next;
        }
    }

    private static void LeavePageCache(string directory)
    {
        foreach (string path in Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories)
            .Where(static path => Path.GetExtension(path) is ".wal" or ".pack"))
        {
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite);
            _ = Advise(file, position: 0, bytes: 0, AdviceNotNeeded); // No length means all of it.
        }
    }

    private static double Median(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return sorted[sorted.Length / 2];
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long position, long bytes, int advice);
}
