using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Services;
using Walrus.Cluster;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Converts topic metadata to API documents.</summary>
internal static class TopicFormatter
{
    /// <summary>
    /// Returns one page of the topics that pass <paramref name="shows"/> and whose names contain <paramref name="find"/>, sorted by name.
    /// The metadata is current, but the offsets in <paramref name="sample"/> may be a second old.
    /// </summary>
    public static ApiTopics Page(
        ClusterMetadata state,
        ClusterSample sample,
        Func<TopicName, bool> shows,
        string? find,
        string? after,
        int limit,
        int partitionsMax,
        Func<TopicId, int> groups)
    {
        TopicMetadata[] all =
        [
            .. state.Topics.Values
                .Where(topic =>
                    !topic.IsInternal
                        && (find is null || topic.Name.Value.Contains(find, StringComparison.OrdinalIgnoreCase))
                        && shows(topic.Name))
                .OrderBy(static topic => topic.Name.Value, StringComparer.Ordinal),
        ];
        TopicMetadata[] rest = after is null ? all : [.. all.SkipWhile(topic => string.CompareOrdinal(topic.Name.Value, after) <= 0)];
        ApiTopic[] page = [.. rest.Take(limit).Select(topic => Of(sample, topic, groups(topic.Id), partitionsMax))];
        return new ApiTopics(page, all.Length, rest.Length > page.Length && page.Length > 0 ? page[^1].Name : null);
    }

    /// <summary>One topic with its settings.</summary>
    public static ApiTopic One(ClusterMetadata state, ClusterSample sample, TopicMetadata topic, int groups) =>
        Of(sample, topic, groups, int.MaxValue) with
        {
            Settings = SettingsMapper.Of(state.SettingsOf(topic)),
            OwnSettings = SettingsMapper.Of(topic.Configuration),
        };

    private static ApiTopic Of(ClusterSample sample, TopicMetadata topic, int groups, int partitionsMax) => new()
    {
        Name = topic.Name.Value,
        Id = topic.Id.Value,
        PartitionCount = topic.Partitions.Length,
        Entries = topic.Partitions.Select((partition, number) => Math.Max(0, sample.EndOf(topic.PartitionId(number)) - partition.Start))
            .Sum(),
        SealedBytes = topic.Partitions.Sum(static partition => partition.Segments.Sum(static segment => segment.Facts.Bytes ?? 0)),
        Rate = sample.RateOf(topic.Id) is { } rate ? Math.Round(rate, 1) : null,
        Groups = groups,
        Partitions =
        [
            .. topic.Partitions.Take(partitionsMax)
            .Select((partition, number) => Of(number, partition, Offset.Max(sample.EndOf(topic.PartitionId(number)), partition.Last.Base))),
        ],
    };

    private static ApiPartition Of(int number, PartitionMetadata partition, Offset end)
    {
        int earlier = Math.Max(0, partition.Segments.Count - Limits.PageSegmentsMax);
        return new ApiPartition(
            number,
            partition.Start.Value,
            Math.Max(end.Value, partition.Start.Value),
            earlier,
            [.. partition.Segments.Skip(earlier).Select(segment => new ApiSegment(
                segment.Number.Value,
                StatusOf(segment.Status),
                segment.Base.Value,
                (segment.SealedEnd ?? end) - segment.Base,
                segment.Leader.Node.Value,
                [.. segment.Replicas.Nodes.Select(static node => node.Value)]))]);
    }

    private static string StatusOf(SegmentStatus status) => status switch
    {
        SegmentStatus.Open => "open",
        SegmentStatus.Sealing => "sealing",
        _ => "sealed",
    };
}
