using System.Text.Json;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Kafka.Groups;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Serves and queries <see cref="NodeStats"/> over peer connections. Offsets come from memory, without reading the log.</summary>
internal sealed class NodeStatsService(IClusterView view, DataPlane data, string directory, TimeProvider time) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(1);

    private readonly long _began = time.GetTimestamp();
    private PeerNetwork? _network;

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Figures, Kind, this);

    public void Join(PeerNetwork network) => Volatile.Write(ref _network, network);

    /// <summary>Queries a node's statistics. Returns null on timeout, or if the node's version does not support the request.</summary>
    public async Task<NodeStats?> AskAsync(NodeId node)
    {
        if (node == view.Own.Node)
        {
            return Own();
        }

        if (Volatile.Read(ref _network)?.Find(node) is not { } link)
        {
            return null;
        }

        using PeerResponse response =
            await link.RequestAsync(ClusterChannels.Figures, Kind, PeerPayload.Empty, Limits.FiguresPatience, CancellationToken.None);
        try
        {
            return response.IsAnswered ? JsonSerializer.Deserialize(response.Payload.Span, NodeStatsJson.Default.NodeStats) : null;
        }
        catch (JsonException)
        {
            return null; // An incompatible newer format is treated like a missing response.
        }
    }

    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken) =>
        new(PeerReply.Answer(JsonSerializer.SerializeToUtf8Bytes(Own(), NodeStatsJson.Default.NodeStats)));

    private NodeStats Own()
    {
        ClusterMetadata state = view.State;
        List<long> ends = [];
        foreach ((PartitionId partition, Offset end) in data.Segments.LedEnds)
        {
            if (state.FindTopic(partition.Topic) is { IsInternal: false })
            {
                ends.AddRange([partition.Topic.Value, partition.Number.Value, end.Value]);
            }
        }

        DriveInfo? disk = DiskOf(directory);
        return new NodeStats
        {
            Ends = ends,
            Groups =
            [
                .. data.OwnedGroups.Where(group => state.FindTopic(group.Topic) is not null).Select(Describe),
                .. data.KafkaGroups.Serving.SelectMany(static groups => Describe(groups.Records())),
            ],
            DiskFree = disk?.AvailableFreeSpace,
            DiskSize = disk?.TotalSize,
            Uptime = (long)time.GetElapsedTime(_began).TotalMilliseconds,
            Version = NodeVersion.Text,
        };
    }

    private static GroupStats Describe(GroupProgressSummary group) => new(
        group.Name.Value,
        group.Topic.Value,
        IsKafka: false,
        Members: null,
        [
            .. group.Places.SelectMany(static place =>
                new[] { place.Partition.Value, place.Position.Value, place.DoneAbove, place.InFlight }),
        ]);

    /// <summary>Returns one item for each Kafka group and topic.</summary>
    private static IEnumerable<GroupStats> Describe(IReadOnlyList<GroupRecord> records)
    {
        Dictionary<string, int> members = records.OfType<GroupStored>()
            .ToDictionary(static group => group.Group, static group => group.Members.Count, StringComparer.Ordinal);
        foreach (PositionsStored group in records.OfType<PositionsStored>())
        {
            foreach (IGrouping<TopicId, KeyValuePair<PositionKey, GroupPosition>> topic in
                group.Positions.Where(static position => position.Value.Offset >= 0).GroupBy(static position => position.Key.Topic))
            {
                yield return new GroupStats(
                    group.Group,
                    topic.Key.Value,
                    IsKafka: true,
                    members.GetValueOrDefault(group.Group),
                    [.. topic.SelectMany(static position => new[] { position.Key.Partition, position.Value.Offset, 0, 0 })]);
            }
        }
    }

    private static DriveInfo? DiskOf(string directory)
    {
        try
        {
            DriveInfo disk = new(Path.GetFullPath(directory));
            return disk.IsReady ? disk : null;
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null; // The disk space is reported as unknown.
        }
    }
}
