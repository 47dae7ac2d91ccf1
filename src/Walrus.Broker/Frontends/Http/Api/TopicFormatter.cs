using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>
/// Converts topic metadata to API documents. The metadata is current, but the offsets and sizes of <paramref name="sample"/> may be a
/// second old. <paramref name="groups"/> counts a topic's visible consumer groups.
/// </summary>
internal sealed class TopicFormatter(ClusterMetadata state, ClusterSample sample, ReplicaCensus census, Func<TopicId, int> groups)
{
    /// <summary>Maximum segments listed per partition. Older segments are summarized.</summary>
    private const int PageSegmentsMax = 48;

    /// <summary>Maximum partitions shown per topic in the topic list.</summary>
    private const int PagePartitionsMax = 8;

    private static readonly (string Name, Func<TopicMetadata, bool> Applies)[] Traits =
    [
        ("mirror", static topic => topic.IsMirror),
        ("protected", static topic => topic.Configuration.Extra.IsProtected),
        ("tiered", static topic => TierPolicy.SettingsOf(topic) is not null),
        ("schedule", static topic => topic.IsSchedule),
        ("compacted", static topic => topic.Configuration.Extra.IsCompacted),
    ];

    /// <summary>Handles <c>GET topics</c>, for the topics that pass <paramref name="shows"/>.</summary>
    public ApiTopics Page(ApiCall call, Func<TopicName, bool> shows)
    {
        string? after = call.Parameter("after");
        if (after is not null && (call.Parameter("order") is not (null or "name") || call.Parameter("reverse") == "true"))
        {
            throw new ApiException(400, "the parameter 'after' works only in the order of names: use 'offset'");
        }

        TopicMetadata[] all = state.Topics.Values
            .Find(call, static topic => topic.Name.Value)
            .Where(topic => !topic.IsInternal && shows(topic.Name))
            .Only(call, [.. Traits, ("under-replicated", topic => UnderReplicated(topic) > 0)])
            .Sort(
                call,
                ("name", static topic => topic.Name.Value),
                ("activity", topic => ActivityOf(topic)),
                ("partitions", static topic => topic.Partitions.Length),
                ("records", topic => RecordsOf(topic)),
                ("size", topic => BytesOf(topic)),
                ("rate", topic => sample.RateOf(topic.Id)),
                ("retention", topic => (RetentionOf(topic).AgeMax ?? TimeSpan.MaxValue, RetentionOf(topic).BytesMax ?? long.MaxValue)),
                ("cleanup", CleanupOf),
                ("groups", topic => groups(topic.Id)));
        TopicMetadata[] page = all.SkipWhile(topic => after is not null && string.CompareOrdinal(topic.Name.Value, after) <= 0).Page(call);
        int partitionsMax = call.Number("partitions", PagePartitionsMax, 0, PagePartitionsMax);
        string? next = page is [.., var last] && last.Id != all[^1].Id ? last.Name.Value : null;
        return new ApiTopics([.. page.Select(topic => Of(topic, partitionsMax))], all.Length, next);
    }

    /// <summary>
    /// Describes one topic with its settings. <paramref name="messageBytesMax"/> is this node's default for <c>max.message.bytes</c>.
    /// </summary>
    public ApiTopic One(TopicMetadata topic, int messageBytesMax) => Of(topic, int.MaxValue) with
    {
        Settings = SettingsMapper.Of(state.SettingsOf(topic)),
        OwnSettings = SettingsMapper.Of(topic.Configuration),
        DeadLetterGroups = state.Queues.WithDeadLettersIn(topic.Name).Count(),
        Configs =
        [
            .. TopicConfigs.Of(state, messageBytesMax).Describe(topic.Configuration)
                .Where(static config => !SettingsMapper.HasClusterDefault(config.Name))
                .Select(static config => new ApiConfig(config.Name, config.Value, config.Source == Walrus.Kafka.ConfigSource.Topic)),
        ],
    };

    /// <summary>
    /// Returns the sort key for <c>order=activity</c>. The key uses only the order of magnitude of the produce rate, so that a live topic
    /// list does not keep changing its order.
    /// </summary>
    private (bool IsUnhealthy, double Magnitude, bool HasRecords) ActivityOf(TopicMetadata topic) =>
        (UnderReplicated(topic) > 0, Math.Ceiling(Math.Log10(1 + (sample.RateOf(topic.Id) ?? 0))), sample.SumOf(topic.Id) > 0);

    private int UnderReplicated(TopicMetadata topic)
    {
        int factor = PartitionReplicas.FactorOf(state, topic);
        int count = 0;
        for (int number = 0; number < topic.Partitions.Length; number++)
        {
            NodeId leader = topic.Partitions[number].Last.Leader.Node;
            NodeId? running = sample.Nodes.ContainsKey(leader) ? leader : null;
            count += census.Describe(state, topic.PartitionId(number), factor, running).InSync.Length < factor ? 1 : 0;
        }

        return count;
    }

    private static string CleanupOf(TopicMetadata topic) => topic.Configuration.Extra.Find(ExtraTopicSettings.CleanupPolicy) ?? "delete";

    private RetentionBounds RetentionOf(TopicMetadata topic) =>
        topic.Configuration.Extra.KeepsEverything ? RetentionBounds.Keep : state.SettingsOf(topic).Retention;

    private long RecordsOf(TopicMetadata topic) =>
        topic.Partitions.Select((partition, number) => RecordsOf(topic.PartitionId(number), partition)).Sum();

    private long? BytesOf(TopicMetadata topic) => topic.Partitions
        .Select((partition, number) => sample.BytesOf(topic.PartitionId(number), partition)).Aggregate(static (sum, bytes) => sum + bytes);

    private ApiTopic Of(TopicMetadata topic, int partitionsMax) => new()
    {
        Name = topic.Name.Value,
        Id = topic.Id.Value,
        PartitionCount = topic.Partitions.Length,
        Entries = RecordsOf(topic),
        SealedBytes = topic.Partitions.Sum(static partition => partition.Segments.Sum(static segment => segment.Facts.Bytes ?? 0)),
        Bytes = BytesOf(topic),
        RetentionMs = (long?)RetentionOf(topic).AgeMax?.TotalMilliseconds,
        RetentionBytes = RetentionOf(topic).BytesMax,
        CleanupPolicy = CleanupOf(topic),
        Traits = [.. Traits.Where(trait => trait.Applies(topic)).Select(static trait => trait.Name)],
        UnderReplicated = UnderReplicated(topic),
        Rate = sample.RateOf(topic.Id) is { } rate ? Math.Round(rate, 1) : null,
        Groups = groups(topic.Id),
        Partitions = [.. topic.Partitions.Take(partitionsMax).Select((partition, number) => Of(topic.PartitionId(number), partition))],
    };

    /// <summary>
    /// Returns the partition's record count. A compacted segment has gaps in its offsets, so the count is only an estimate if retention has
    /// deleted part of that segment.
    /// </summary>
    private long RecordsOf(PartitionId id, PartitionMetadata partition) => partition.CompactedEnd is { } end && end > partition.Start
        ? Math.Min(partition.First.SealedEntries, end - partition.Start) + Math.Max(0, sample.EndOf(id) - end)
        : Math.Max(0, sample.EndOf(id) - partition.Start);

    private ApiPartition Of(PartitionId id, PartitionMetadata partition)
    {
        Offset end = Offset.Max(sample.EndOf(id), partition.Last.Base);
        int earlier = Math.Max(0, partition.Segments.Count - PageSegmentsMax);
        return new ApiPartition(
            id.Number.Value,
            partition.Start.Value,
            Math.Max(end.Value, partition.Start.Value),
            earlier,
            [.. partition.Segments.Skip(earlier).Select(segment => new ApiSegment(
                segment.Number.Value,
                StatusOf(segment.Status),
                segment.Base.Value,
                (segment.SealedEnd ?? end) - segment.Base,
                segment.Leader.Node.Value,
                [.. segment.Replicas.Nodes.Select(static node => node.Value)]))],
            sample.BytesOf(id, partition),
            CompactionMapper.Of(partition, state.Compacts(id.Topic)));
    }

    private static string StatusOf(SegmentStatus status) => status switch
    {
        SegmentStatus.Open => "open",
        SegmentStatus.Sealing => "sealing",
        _ => "sealed",
    };
}
