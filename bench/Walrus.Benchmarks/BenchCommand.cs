using System.Globalization;
using Walrus.Benchmarks.Broker;
using Walrus.Benchmarks.Cluster;
using Walrus.Benchmarks.Consensus;
using Walrus.Benchmarks.Floors;
using Walrus.Benchmarks.Kafka;
using Walrus.Benchmarks.Kafka.Comparison;
using Walrus.Benchmarks.Sustained;
using Walrus.Benchmarks.Workloads;

namespace Walrus.Benchmarks;

/// <summary>The command line of <c>make bench</c>. See bench/README.md.</summary>
internal static class BenchCommand
{
    private const string Usage = "PART of sustained-PART: one, four, each, idle, durable, reads\n"
        + "PART of cluster-PART: metadata, quarter, "
        + "forwarding, replication, topics, outages, ready, idle\nPART of broker-PART: put, get, cluster, latency, idle, scale, steady, "
        + "grants, older, older-topics, older-produce, older-engine\nPART of kafka-PART: rollovers, kills, restarts\nusage: bench "
        + "[append|sustained|sustained-PART|flush|read|codecs|stores|backends|raft|peers|cluster|cluster-PART|"
        + "broker|broker-PART|kafka|kafka-PART|all] [--seconds N] [--dir DIR] [--bytes N] [--store-gb N] [--kills N] "
        + "[--outage-max-ms N] [--segments N] [--runs N] [--minutes N] [--rdkafka PATH] [--older PATH]\n"
        + ComparisonOptions.Usage;

    public static async Task<int> RunAsync(string[] args)
    {
        if (!TryParse(args, out BenchOptions options))
        {
            await Console.Error.WriteLineAsync(Usage);
            return 2;
        }

        string directory = Path.Combine(options.Directory, "walrus-bench-" + Guid.NewGuid().ToString("N"));
        Directory.CreateDirectory(directory);
        try
        {
            await MeasureAsync(options with { Directory = directory });
            return 0;
        }
        catch (TimeoutException late)
        {
            await Console.Error.WriteLineAsync(late.Message);
            return 1;
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static async Task MeasureAsync(BenchOptions options)
    {
        Console.WriteLine(
            $"# {Environment.ProcessorCount} cores, {Environment.OSVersion}, .NET {Environment.Version}, {options.EntryBytes} B entries, "
                + $"{options.Time.TotalSeconds} s a line");
        if (options.Wants("backends"))
        {
            PrintBackends(options);
        }

        using var floors = new FloorMeasurements(options.Directory, options.EntryBytes, options.Time);
        var table = new BenchTable(Console.Out);
        if (options.Wants("append"))
        {
            await AppendPath.MeasureAsync(options, floors, table);
        }

        if (options.Wants(SustainedPath.Name)
            || options.What is SustainedPath.FlushEach or SustainedPath.OneWriter or SustainedPath.FourWriters or SustainedPath.Idle)
        {
            await SustainedPath.MeasureAsync(options);
        }

        if (options.Wants(SustainedPath.Name) || options.What == DurableBeside.Name)
        {
            await DurableBeside.MeasureAsync(options);
        }

        if (options.Wants(SustainedPath.Name) || options.What == InterleavedReads.Name)
        {
            await InterleavedReads.MeasureAsync(options);
        }

        if (options.Wants("flush"))
        {
            await FlushPath.MeasureAsync(options, floors, table);
        }

        if (options.Wants("read"))
        {
            await ReadPath.MeasureAsync(options, floors, table);
        }

        if (options.Wants(CodecPath.Name))
        {
            CodecPath.Measure(options);
        }

        if (options.Wants("stores"))
        {
            await StorePath.MeasureAsync(options, table);
        }

        if (options.Wants("peers"))
        {
            await PeersPath.MeasureAsync(options, table);
        }

        if (options.Wants("raft"))
        {
            await RaftBench.MeasureAsync(options, table);
        }

        await ClusterBench.MeasureAsync(options, table);
        await BrokerBench.MeasureAsync(options);
        await KafkaBench.MeasureAsync(options);
        await ChangingLeaders.MeasureAsync(options);
    }

    private static void PrintBackends(BenchOptions options)
    {
        using var comparison = new BackendComparison(options.Directory, TimeSpan.FromMilliseconds(50));
        foreach (Measurement line in comparison.WriteThenFlush(options.EntryBytes)
            .Concat(comparison.WriteThenFlush(64 * options.EntryBytes))
            .Concat(comparison.WriteThenFlush(512 * options.EntryBytes))
            .Concat(comparison.Write(options.EntryBytes))
            .Concat(comparison.Read(options.EntryBytes))
            .Concat(new OutputComparison(options.Directory).Measure()))
        {
            Console.WriteLine(line);
        }
    }

    private static bool TryParse(string[] args, out BenchOptions options)
    {
        options = new BenchOptions("all", TimeSpan.FromSeconds(3), 600, Path.GetTempPath());
        for (int i = 0; i < args.Length; i++)
        {
            bool hasValue = i + 1 < args.Length;
            switch (args[i])
            {
                case "append" or DurableBeside.Name or InterleavedReads.Name or SustainedPath.Name or SustainedPath.OneWriter
                    or SustainedPath.FourWriters or SustainedPath.Idle or "flush" or "read" or "stores" or "backends" or "raft" or "peers"
                    or "cluster" or "kafka" or "all" or ClusterBench.Metadata or ClusterBench.Quarter or ClusterBench.Forwarding
                    or ClusterBench.Replication or ClusterBench.Topics
                    or ClusterBench.Outages or ClusterBench.Ready or ClusterBench.Idle or ChangingLeaders.Rollovers
                    or ChangingLeaders.Kills or ChangingLeaders.Restarts or CodecPath.Name or SustainedPath.FlushEach:
                    options = options with { What = args[i] };
                    break;
                case "--seconds" when hasValue && double.TryParse(args[++i], CultureInfo.InvariantCulture, out double seconds)
                    && seconds > 0:
                    options = options with { Time = TimeSpan.FromSeconds(seconds) };
                    break;
                case "--bytes" when hasValue && int.TryParse(args[++i], CultureInfo.InvariantCulture, out int bytes)
                    && bytes is > 0 and <= FrameLimits.BytesMax:
                    options = options with { EntryBytes = bytes };
                    break;
                case "--store-gb" when hasValue && double.TryParse(args[++i], CultureInfo.InvariantCulture, out double gigabytes)
                    && gigabytes is > 0 and < 10_000:
                    options = options with { StoreBytes = (long)(gigabytes * 1e9) };
                    break;
                case "--kills" when hasValue && int.TryParse(args[++i], CultureInfo.InvariantCulture, out int kills)
                    && kills is > 0 and < 100_000:
                    options = options with { Kills = kills };
                    break;
                case "--outage-max-ms" when hasValue && int.TryParse(args[++i], CultureInfo.InvariantCulture, out int outage) && outage > 0:
                    options = options with { OutageMax = TimeSpan.FromMilliseconds(outage) };
                    break;
                case "--segments" when hasValue && long.TryParse(args[++i], CultureInfo.InvariantCulture, out long segments)
                    && segments is > 0 and < 10_000_000:
                    options = options with { SealedSegments = segments };
                    break;
                case "--runs" when hasValue && int.TryParse(args[++i], CultureInfo.InvariantCulture, out int runs)
                    && runs is > 0 and < 1_000:
                    options = options with { Runs = runs };
                    break;
                case "--minutes" when hasValue && double.TryParse(args[++i], CultureInfo.InvariantCulture, out double minutes)
                    && minutes is > 0 and < 10_000:
                    options = options with { Steady = TimeSpan.FromMinutes(minutes) };
                    break;
                case var part when BrokerBench.Parts.Contains(part):
                    options = options with { What = part };
                    break;
                case "--rdkafka" when hasValue:
                    options = options with { PerformanceTool = args[++i] };
                    break;
                case "--older" when hasValue:
                    options = options with { OlderProgram = Path.GetFullPath(args[++i]) };
                    break;
                case "--dir" when hasValue:
                    options = options with { Directory = args[++i] };
                    break;
                default:
                    return false;
            }
        }

        return true;
    }
}
