using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Records the resources that each node uses.</summary>
internal sealed class NodeSampler(TestCluster cluster, SoakLog log)
{
    private const double Mebibyte = 1 << 20;
    private const string Memory = "Anonymous memory, MiB";
    private const string Threads = "Threads";
    private const string Descriptors = "File descriptors, without pipes";

    /// <summary>The plots that must not keep growing, with the rise that is noise.</summary>
    public static readonly IReadOnlyDictionary<string, double> Allowances =
        new Dictionary<string, double>(StringComparer.Ordinal) { [Memory] = 24, [Threads] = 2, [Descriptors] = 8 };

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private static readonly (string Plot, string Metric, string Label, double Unit)[] Metrics =
    [
        ("Heap after the last collection, MiB", "dotnet_gc_last_collection_heap_size_bytes", "", Mebibyte),
        ("Free space within that heap, MiB", "dotnet_gc_last_collection_heap_fragmentation_size_bytes", "", Mebibyte),
        ("Large objects within that heap, MiB", "dotnet_gc_last_collection_heap_size_bytes", "\"loh\"", Mebibyte),
        ("Tier cache, MiB", "walrus_tier_cache_bytes", "", Mebibyte),
        (Memory, "walrus_node_memory_anonymous_bytes", "", Mebibyte),
        ("Metadata of topics and segments, KiB", "walrus_state_used_bytes", "kind=\"topics\"", 1_024),
    ];

    public async Task RunAsync(CancellationToken stop)
    {
        X509ChainPolicy trust = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(cluster.SettingsOf(1).CaFile!);
        using SocketsHttpHandler handler = new() { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } };
        using HttpClient http = new(handler) { Timeout = Interval / 2 };
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"admin:{Site.Password}")));
        await Pace.RepeatAsync(Interval, () => Task.WhenAll(cluster.Running.Select(node => SampleAsync(http, node))), stop);
        Metrics.Select(static metric => metric.Plot).ShouldBeSubsetOf(log.Samples.Select(static sample => sample.Plot).Distinct());
    }

    /// <summary>Returns the sum of a metric's series, or null if it has none.</summary>
    private static double? Sum(string[] lines, string metric, string label) =>
        Array.FindAll(lines, line => line.StartsWith(metric, StringComparison.Ordinal) && line.Contains(label, StringComparison.Ordinal))
            is [_, ..] series
            ? series.Sum(static line => double.Parse(line.Split('}')[^1].Split(' ')[1], CultureInfo.InvariantCulture))
            : null;

    private async Task SampleAsync(HttpClient http, int node)
    {
        string name = $"node {node}";
        try
        {
            NodeProcess process = cluster[node];
            string[] lines = (await http.GetStringAsync(new Uri($"https://{process.Http}/metrics"))).Split('\n');
            (Sum(lines, "walrus_node_connections_failed_total", "") ?? 0).ShouldBe(0, $"An exception closed a connection of {name}.");
            foreach ((string plot, string metric, string label, double unit) in Metrics)
            {
                if (Sum(lines, metric, label) is { } value)
                {
                    log.Plot(plot, name, value / unit);
                }
            }

            log.Plot(Threads, name, Directory.GetFileSystemEntries($"/proc/{process.Id}/task").Length);

            // A restarted node inherits the pipes of this process's Kafka clients.
            log.Plot(Descriptors, name, new DirectoryInfo($"/proc/{process.Id}/fd").GetFileSystemInfos()
                .Count(static descriptor => descriptor.LinkTarget?.StartsWith("pipe:", StringComparison.Ordinal) != true));

            // Packs have holes, so their lengths overstate the space that they use.
            await using ChildProcess du = ChildProcess.Start("du", ["-sm", $"node-{node}"], cluster.Folder);
            if (int.TryParse((await du.FinishAsync()).Output.Split('\t')[0], CultureInfo.InvariantCulture, out int mebibytes))
            {
                log.Plot("Disk use, MiB", name, mebibytes);
            }
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException or IOException or InvalidOperationException)
        {
            // A node with a fault has no sample.
        }
    }
}
