using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Benchmarks.Sustained;

/// <summary>
/// Keeps a run from paying for the one before it. After gigabytes of cached files are deleted, a virtual disk may stand still again and
/// again, for longer than writing them took.
/// </summary>
internal static class CalmDisk
{
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Such stalls come a little over 2 s apart.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Flushes one page again and again until no flush has stalled for a while. Prints a warning when the disk does not get there.
    /// </summary>
    public static async Task AwaitAsync(string directory)
    {
        string path = Path.Combine(Directory.CreateDirectory(directory).FullName, "calm");
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, options: FileOptions.DeleteOnClose);
        byte[] page = new byte[Environment.SystemPageSize];
        var waited = Stopwatch.StartNew();
        var sinceStall = Stopwatch.StartNew();
        while (sinceStall.Elapsed < Calm)
        {
            if (waited.Elapsed > Patience)
            {
                Console.WriteLine(
                    $"# the idle disk still takes over {Stall.TotalMilliseconds} ms for some flushes; the next run meets that");
                return;
            }

            long began = Stopwatch.GetTimestamp();
            await RandomAccess.WriteAsync(file, page, fileOffset: 0);
            RandomAccess.FlushToDisk(file);
            if (Stopwatch.GetElapsedTime(began) > Stall)
            {
                sinceStall.Restart();
            }

            await Task.Delay(Pause);
        }
    }
}
