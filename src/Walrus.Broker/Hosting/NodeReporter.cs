using System.Runtime.InteropServices;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Hosting;

/// <summary>Describes this node for <c>cluster status</c>, <c>cluster diagnose</c> and the console.</summary>
internal sealed class NodeReporter(
    ClusterNodeHandle cluster,
    NodeOptions options,
    PrometheusExporter exporter,
    ConnectionProbe connections,
    BacklogProbe backlogs,
    Lazy<SecurityContext> security,
    Lazy<BrokerServices> services,
    TimeProvider time)
{
    /// <summary>Keeps a report within a peer frame.</summary>
    private const int MetricsCharsMax = 4 * 1024 * 1024;

    private static readonly TimeSpan DiskInterval = TimeSpan.FromSeconds(30);

    private readonly NodeSettingDocument[] _settings =
        [.. options.Settings.Select(static flag => new NodeSettingDocument(flag.Name, flag.Value, flag.IsSet))];

    private volatile string? _diskWarning;

    private ClusterNode Node => cluster.Part!;

    /// <summary>Samples the disk until cancelled. The node must have joined its cluster.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        (Node.Figures.Report, Node.Figures.ProduceLatencies) = (ReportAsync, connections.Produce.Snapshot);
        backlogs.Monitor = services.Value.Queues.Monitor;
        Node.Figures.AddLetters = AddLetters;
        (DiskForecast forecast, long start) = (new(), time.GetTimestamp());
        while (!cancellationToken.IsCancellationRequested)
        {
            if (Node.View.Health.DiskOf(options.NodeId) is { } disk)
            {
                _diskWarning = forecast.Add(time.GetElapsedTime(start), disk.FreeBytes, MeasureTopics);
            }

            await Task.Delay(DiskInterval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private GroupStats AddLetters(GroupStats group)
    {
        _ = backlogs.RefreshAsync();
        TopicId topic = new(group.Topic);
        OpenLetters? letters = group.IsKafka ? null : backlogs.Monitor?.LettersOf(topic, group.Name);
        return group with
        {
            OpenLetters = letters?.Count,
            OldestLetterTime = letters?.Oldest?.Time,
            Unfinished = backlogs.Monitor?.UnfinishedOf(topic, group.Name, group.IsKafka),
        };
    }

    private async Task<NodeReportDocument> ReportAsync(ReportScope scope)
    {
        await backlogs.RefreshAsync().WaitAsync(NodeStatsService.FiguresPatience / 2, time).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing);
        ClusterMetadata state = Node.View.State;
        string name = $"node {options.NodeId} ({state.FindNode(options.NodeId)?.Name})";
        NodeReportDocument report = new(
            NodeVersion.Text,
            $"{RuntimeInformation.FrameworkDescription}, {RuntimeInformation.OSDescription}, {RuntimeInformation.ProcessArchitecture}, "
                + $"{Environment.ProcessorCount} cores, heap limit {GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20} MiB",
            [.. FindWarnings().OfType<string>().Select(warning => $"{name} {warning}")],
            scope == ReportScope.Warnings ? [] : _settings);
        if (scope != ReportScope.Full)
        {
            return report;
        }

        string? metrics = await exporter.ScrapeAsync(CancellationToken.None);
        return report with
        {
            Events =
            [
                .. EventFormatter.Of(Node.Timeline.Events, state).Events
                    .Select(static one => $"{DateTimeOffset.FromUnixTimeMilliseconds(one.At):u} {one.Text}"),
            ],
            Metrics = metrics?.Length > MetricsCharsMax
                ? string.Concat(metrics.AsSpan(0, metrics.LastIndexOf('\n', MetricsCharsMax)), "\n# truncated\n")
                : metrics,
        };
    }

    private string?[] FindWarnings() =>
    [
        Node.View.Health.Disks.GetValueOrDefault(options.NodeId).IsFull ? null : _diskWarning,
        FindMissingJoin(),
        .. FindFillingBudgets(),
        .. backlogs.Monitor?.FindWarnings() ?? [],
        .. security.Value.Authenticator.TokenWarnings?.Describe(Node.View.State) ?? [],
    ];

    private string? FindMissingJoin()
    {
        NodeMetadata? peer =
            Node.View.State.Nodes.Values.FirstOrDefault(node => node.Id != options.NodeId && node.Status == NodeStatus.Alive);
        return peer is not null && options is { Join: null, InitialPeers.IsEmpty: true, IsTemporary: false }
            ? "has neither --join nor --initial-peer, so it would create a second cluster if it lost its data directory: "
                + $"add `--join {peer.PeerAddress}` to its flags"
            : null;
    }

    /// <summary>Some budgets reject new state from two thirds. Caches are meant to fill, so they are left out.</summary>
    private IEnumerable<string> FindFillingBudgets() =>
        from item in Node.Data.BudgetUsage
        where item.Budget != Node.Data.Budgets.Schedules && item.Budget != Node.Data.Budgets.FetchSessions.Total
        let used = item.Measure()
        where item.Budget.IsHalfFull(used)
        select $"uses {100 * used / item.Budget.Limit} % of its state budget for {item.Budget.Kind}: "
            + $"requests for more will be rejected as it fills. {item.Budget.Remedy}";

    private Dictionary<string, long> MeasureTopics()
    {
        Dictionary<string, long> sizes = [];
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in Node.View.State.Partitions())
        {
            sizes[topic.Name.Value] = sizes.GetValueOrDefault(topic.Name.Value) + partition.Segments
                .Where(segment => segment.Replicas.Nodes.Contains(options.NodeId))
                .Sum(segment => segment.KnownBytes ?? Node.Data.Segments.BytesOf(new SegmentId(id, segment.Number)));
        }

        return sizes;
    }
}
