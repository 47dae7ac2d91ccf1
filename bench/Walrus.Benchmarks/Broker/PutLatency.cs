using System.Globalization;
using System.Net;
using Walrus.Benchmarks.Broker.Floors;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Benchmarks.Cluster;
using Walrus.Benchmarks.Floors;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// PUTs to three nodes that come at half of the highest rate, whatever the answers do, held against a write and a flush on the same disk
/// with nothing else there. The highest rate is that of requests that come one by one, as these do: when many come at once they share more,
/// and the nodes answer ten times as many.
/// </summary>
internal static class PutLatency
{
    public static async Task MeasureAsync(BenchOptions options, GoalTable table)
    {
        await using BenchCluster cluster = await BenchCluster.StartAsync(Path.Combine(options.Directory, "latency"), 3);
        (ChildProcess process, IPEndPoint echo) = await OwnProgram.ServeAsync(EchoLine.Kestrel);
        await using ChildProcess server = process;
        string directory = Directory.CreateDirectory(Path.Combine(options.Directory, "flushes")).FullName;
        using FloorMeasurements floors = new(directory, PutRate.EntryBytes, options.Time);
        List<(double Rate, TimeSpan P50, TimeSpan P99, TimeSpan Flush, TimeSpan Due)> runs =
            await Series.MeasureAsync(options.Runs, async run =>
            {
                TimeSpan flush = floors.WriteAndFlushEach().Percentile99!.Value;
                double half = (await ClusterShare.PutAsync(cluster, options, $"most-{run}", 1, 0)).AnswersPerSecond / 2;
                LoadFigures put = await ClusterShare.PutAsync(cluster, options, $"half-{run}", 1, half);
                return (half, put.P50, put.P99, flush, await FlushBesideEchoAsync(options, directory, echo, half));
            });
        string measured = Text(runs.Select(run => run.P99));
        table.Line(
            $"three nodes, p99 of PUT at half of the highest rate ({runs.Select(run => run.Rate).Median():N0}/s)", measured,
            $"{Text(runs.Select(run => run.Flush))}: p99 of pwrite + fdatasync",
            runs.Select(run => run.P99 / run.Flush).Median(),
            Goal.AtMost(5));
        table.Line(
            "the same",
            measured,
            $"{Text(runs.Select(run => run.Due))}: p99 of flushes beside an echo, at this rate",
            runs.Select(run => run.P99 / run.Due).Median(),
            Goal.AtMost(5));
        table.Note($"its median is {Text(runs.Select(run => run.P50))}");
    }

    /// <summary>
    /// The 99th percentile of a bare flush of what is due, while as many requests are only echoed: where a machine pauses under such a
    /// load, this shows it.
    /// </summary>
    private static async Task<TimeSpan> FlushBesideEchoAsync(BenchOptions options, string directory, IPEndPoint echo, double rate)
    {
        Task<LoadFigures> echoed = OwnProgram.LoadAsync(new LoadLine(echo, LoadVerb.Put, "echo")
        {
            Connections = PutRate.Connections, Bytes = PutRate.EntryBytes, Time = options.Time, Rate = rate,
        });
        TimeSpan flush = await Task.Run(() => FlushesWhenDue.Measure(directory, PutRate.EntryBytes, rate, options.Time).P99);
        _ = await echoed;
        return flush;
    }

    private static string Text(IEnumerable<TimeSpan> runs) =>
        string.Create(CultureInfo.InvariantCulture, $"{runs.Select(run => run.TotalMilliseconds).Median():N2} ms");
}
