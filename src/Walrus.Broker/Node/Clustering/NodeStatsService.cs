using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Walrus.Broker.Configuration;
using Walrus.Broker.Memory;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Peers;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Node.Clustering;

/// <summary>How much of a <see cref="NodeReportDocument"/> is requested. Each scope includes the earlier ones.</summary>
internal enum ReportScope : byte
{
    Warnings = 0,
    Settings = 1,
    Full = 2,
}

/// <summary>Serves and queries <see cref="NodeStats"/> over peer connections. Never waits for the disk, which may hang.</summary>
internal sealed class NodeStatsService(IClusterView view, DataPlane data, TimeProvider time) : IPeerRequestHandler
{
    /// <summary>Timeout of a node statistics request, after which cached statistics are used.</summary>
    public static readonly TimeSpan FiguresPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>A full report has megabytes of metrics in one string.</summary>
    public static readonly JsonTypeInfo<NodeReportDocument> ReportJson =
        SegmentedStringConverter.Apply(NodeReportJson.Default.NodeReportDocument);

    private static readonly MessageKind Kind = new(1);
    private static readonly MessageKind ReportKind = new(17);
    private static readonly TimeSpan FullReportTimeout = TimeSpan.FromSeconds(8);

    private readonly long _began = time.GetTimestamp();
    private PeerNetwork? _network;

    public Func<long[]>? ProduceLatencies { get; set; }

    /// <summary>Adds the open dead letters and the unfinished records to a group.</summary>
    public Func<GroupStats, GroupStats> AddLetters { get; set; } = static group => group;

    /// <summary>Describes this node. Null until the node has started.</summary>
    public Func<ReportScope, Task<NodeReportDocument>>? Report { get; set; }

    public void RegisterWith(PeerServices services)
    {
        services.OnRequest(ClusterChannels.Figures, Kind, this);
        services.OnRequest(ClusterChannels.Figures, ReportKind, this);
    }

    public void Join(PeerNetwork network) => Volatile.Write(ref _network, network);

    /// <summary>Queries a node's statistics. Returns null on timeout, or if the node's version does not support the request.</summary>
    public async Task<NodeStats?> AskAsync(NodeId node) =>
        node == view.Own.Node ? Own() : await QueryAsync(node, Kind, [], FiguresPatience, NodeStatsJson.Default.NodeStats);

    /// <summary>Queries a node's report. Returns null like <see cref="AskAsync"/>.</summary>
    public async Task<NodeReportDocument?> ReportAsync(NodeId node, ReportScope scope)
    {
        TimeSpan timeout = scope == ReportScope.Full ? FullReportTimeout : FiguresPatience;
        return node != view.Own.Node ? await QueryAsync(node, ReportKind, [(byte)scope], timeout, NodeReportJson.Default.NodeReportDocument)
            : Report is { } report ? await report(scope)
            : null;
    }

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken) => PeerReply.Answer(
        request.Payload.Span is [var scope]
            ? JsonSerializer.SerializeToUtf8Bytes((await ReportAsync(view.Own.Node, (ReportScope)scope))!, ReportJson)
            : JsonSerializer.SerializeToUtf8Bytes(Own(), NodeStatsJson.Default.NodeStats));

    private async Task<T?> QueryAsync<T>(NodeId node, MessageKind kind, byte[] payload, TimeSpan timeout, JsonTypeInfo<T> type)
        where T : class
    {
        if (Volatile.Read(ref _network)?.Find(node) is not { } link)
        {
            return null;
        }

        using PeerResponse response = await link.RequestAsync(ClusterChannels.Figures, kind, payload, timeout, CancellationToken.None);
        try
        {
            return response.IsAnswered ? JsonSerializer.Deserialize(response.Payload.Span, type) : null;
        }
        catch (JsonException)
        {
            return null; // An incompatible newer format is treated like a missing response.
        }
    }

    private NodeStats Own()
    {
        ClusterMetadata state = view.State;
        List<long> ends = [];
        List<long> openBytes = [];
        foreach ((PartitionId partition, Offset end) in data.Segments.LedEnds)
        {
            if (state.FindTopic(partition.Topic) is { IsInternal: false } topic && topic.Find(partition.Number) is { } metadata)
            {
                ends.AddRange([partition.Topic.Value, partition.Number.Value, end.Value]);
                openBytes.Add(data.Segments.BytesOf(new SegmentId(partition, metadata.Last.Number)));
            }
        }

        DiskSpace? disk = view.Health.DiskOf(view.Own.Node);
        return new NodeStats
        {
            Ends = ends,
            OpenBytes = openBytes,
            Groups =
            [
                .. data.OwnedGroups.Where(group => state.FindTopic(group.Topic) is not null).Select(Describe).Select(AddLetters),
                .. data.KafkaGroups.Serving.SelectMany(groups => KafkaGroupProgress.Of(groups.Records(), state)).Select(DescribeKafka)
                    .Select(AddLetters),
            ],
            DiskFree = disk?.FreeBytes,
            DiskSize = disk?.TotalBytes,
            Uptime = (long)time.GetElapsedTime(_began).TotalMilliseconds,
            Version = NodeVersion.Text,
            ProduceLatencies = ProduceLatencies?.Invoke(),
            Balancing = data.Balancer.Progress,
        };
    }

    private static GroupStats Describe(QueueProgressSummary group) => new(
        group.Name.Value,
        group.Topic.Value,
        IsKafka: false,
        Members: null,
        [
            .. group.Places.SelectMany(static place =>
                new[] { place.Partition.Value, place.Position.Value, place.DoneAbove, place.InFlight }),
        ]);

    private static GroupStats DescribeKafka(KafkaGroupProgress group) => new(
        group.Group,
        group.Topic.Value,
        IsKafka: true,
        group.Members,
        [.. group.Partitions.SelectMany(static place => new[] { place.Partition.Value, place.Position.Value, 0, 0 })]);
}
