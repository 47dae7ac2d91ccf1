using System.Globalization;

namespace Walrus.Benchmarks.Sustained;

/// <summary>
/// A stream written as fast as it goes, by one writer and by four, without flushes but one at the end, whose time counts. Beside each rate
/// stands what was written to the disk for each byte of an entry, by the kernel's count for its process, from the start until it has
/// written nothing for a while. Contenders take turns (<see cref="ContenderAt"/>).
/// </summary>
internal static class SustainedPath
{
    public const string Name = "sustained";

    /// <summary>The same for one writer and without RocksDB, for runs of a minute.</summary>
    public const string OneWriter = "sustained-one";

    /// <summary>The same for four.</summary>
    public const string FourWriters = "sustained-four";

    /// <summary>
    /// This engine alone, with one writer and with four that have a topic each. It is then left idle for <c>--minutes</c>: whatever it
    /// writes later counts.
    /// </summary>
    public const string Idle = "sustained-idle";

    /// <summary>This engine and RocksDB, with a flush before each append returns.</summary>
    public const string FlushEach = "sustained-each";

    public static async Task MeasureAsync(BenchOptions options)
    {
        if (options.What == Idle)
        {
            foreach (int writers in (int[])[1, 4])
            {
                SustainedResult idle = await RunAsync(options, Contender.OwnTopics, writers);
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{writers} writers  {idle.Name,-28} {idle.WrittenPerByte:N3} written for each byte, "
                        + $"until it had written nothing for {options.Steady.TotalMinutes} minutes"));
            }

            return;
        }

        bool flushesEach = options.What == FlushEach;
        string mode = flushesEach ? "[fsync each]" : "[no fsync until the end]";
        Console.WriteLine(
            $"# entries of {SustainedRun.EntryBytesMin} to {SustainedRun.EntryBytesMax} bytes {mode}, "
                + $"medians of {options.Runs} runs that took turns");
        bool isWhole = options.Wants(Name);
        foreach (int writers in isWhole || flushesEach ? [1, 4] : (int[])[options.What == OneWriter ? 1 : 4])
        {
            Contender[] contenders = flushesEach ? [Contender.OneTopicFlushed, Contender.RocksDbFlushed] :
                [
                    Contender.Floor,
                    Contender.OneTopic,
                    writers > 1 ? Contender.OwnTopics : Contender.Batches,
                    Contender.FasterLog,
                    .. isWhole ? [Contender.RocksDb] : Array.Empty<Contender>(),
                ];
            var results = contenders.Select(static _ => new List<SustainedResult>()).ToArray();
            for (int run = 0; run < options.Runs; run++)
            {
                for (int turn = 0; turn < contenders.Length; turn++)
                {
                    int i = ContenderAt(run, turn, contenders.Length);
                    await CalmDisk.AwaitAsync(options.Directory);

                    // The floor has one writer.
                    results[i].Add(await RunAsync(options, contenders[i], contenders[i] == Contender.Floor ? 1 : writers));
                }
            }

            double floor = Median(results[0], static result => result.PayloadPerSecond);
            foreach (List<SustainedResult> each in results)
            {
                double payload = Median(each, static result => result.PayloadPerSecond);
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{writers} writers  {each[0].Name,-28} {Median(each, static result => result.EntriesPerSecond),11:N0} entries/s "
                        + $"{payload / 1e6,7:N0} MB/s {payload / floor,6:P0} of the first line  "
                        + $"{Median(each, static result => result.WrittenPerByte),5:N2} written for each byte  "
                        + $"{Median(each, static result => result.ProcessorPerGigabyte),5:N2} s of processor for a GB  "
                        + $"{Median(each, static result => result.LastFlush.TotalMilliseconds),6:N0} ms for the last flush  runs: "
                        + $"{Rates(each)} MB/s"));
            }
        }
    }

    /// <summary>
    /// Another contender begins each round, and each follows another one from round to round (0, 1, -1, 2 and so on from the first): a run
    /// meets the disk as the run before left it.
    /// </summary>
    private static int ContenderAt(int run, int turn, int count) => (run + count + (turn % 2 == 0 ? -turn / 2 : (turn + 1) / 2)) % count;

    private static async Task<SustainedResult> RunAsync(BenchOptions options, Contender contender, int writers)
    {
        DirectoryInfo directory = Directory.CreateDirectory(Path.Combine(options.Directory, Guid.NewGuid().ToString("N")));
        TimeSpan quiet = options.What == Idle ? options.Steady : ProcessWrites.Quiet;
        SustainedResult result = await new SustainedRun(contender, writers, options.Time, quiet, directory.FullName).RunAsync();
        directory.Delete(recursive: true);
        return result;
    }

    private static string Rates(List<SustainedResult> results) =>
        string.Join(' ', results.Select(static result => (result.PayloadPerSecond / 1e6).ToString("0", CultureInfo.InvariantCulture)));

    private static double Median(List<SustainedResult> results, Func<SustainedResult, double> figure)
    {
        double[] sorted = [.. results.Select(figure).Order()];
        return sorted[sorted.Length / 2];
    }
}
