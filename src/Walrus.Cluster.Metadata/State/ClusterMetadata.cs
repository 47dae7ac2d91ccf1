using System.Collections.Immutable;
using Walrus.Peers;
using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// An immutable version of the cluster metadata, safe to share between threads. Each command produces a new version that shares unchanged
/// parts.
/// </summary>
public sealed record ClusterMetadata
{
    private ClusterMetadata()
    {
    }

    /// <summary>The state before the first command.</summary>
    public static ClusterMetadata Empty { get; } = new();

    /// <summary>The Raft index of the last applied command.</summary>
    public MetadataVersion Version { get; init; }

    /// <summary>The cluster ID. <see cref="ClusterId.None"/> before bootstrap, when all other commands are rejected.</summary>
    public ClusterId Cluster { get; init; }

    /// <summary>The active format level. Never decreases.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>A random seed from which all nodes derive the same topic UUIDs and first producer ID. Zero at format level 0.</summary>
    public Guid Seed { get; init; }

    /// <summary>The cluster-wide configuration.</summary>
    public ClusterConfiguration Configuration { get; init; } = ClusterConfiguration.Default;

    /// <summary>Counts the changes of <see cref="Configuration"/>.</summary>
    public ConfigurationVersion ConfigurationVersion { get; init; } = ConfigurationVersion.First;

    /// <summary>All topics, internal ones included, in the order of their ids.</summary>
    public ImmutableSortedDictionary<TopicId, TopicMetadata> Topics
    {
        get;
        init => (field, Changes) = (value, ReferenceEquals(field, value) ? Changes : new TopicChanges());
    } = ImmutableSortedDictionary<TopicId, TopicMetadata>.Empty;

    /// <summary>Assigning <see cref="Topics"/> restarts this list, so it cannot miss a change.</summary>
    private TopicChanges Changes { get; init; } = new();

    /// <summary>The ids of all topics by name.</summary>
    public ImmutableDictionary<TopicName, TopicId> TopicIds { get; init; } = ImmutableDictionary<TopicName, TopicId>.Empty;

    /// <summary>All nodes, removed ones included, in the order of their ids.</summary>
    public ImmutableSortedDictionary<NodeId, NodeMetadata> Nodes { get; init; } = ImmutableSortedDictionary<NodeId, NodeMetadata>.Empty;

    /// <summary>The id of the next topic.</summary>
    public TopicId NextTopic { get; init; } = TopicId.First;

    /// <summary>
    /// The cluster-wide serial number that the next opened segment gets. <see cref="SegmentSerial.None"/> at format level 0.
    /// </summary>
    public SegmentSerial NextSerial { get; init; }

    /// <summary>The next automatically assigned node ID, above every ID ever registered.</summary>
    public NodeId NextNode { get; init; } = new(1);

    /// <summary>The initial leader epochs for recreated topics. Tracked from format level 2.</summary>
    public FirstEpochs FirstEpochs { get; init; } = FirstEpochs.Initial;

    /// <summary>The next unused producer id.</summary>
    public ProducerId NextProducer { get; init; } = new(1);

    /// <summary>The users, grants and access mode.</summary>
    public AccessTable Access { get; init; } = AccessTable.Empty;

    /// <summary>The schema registry. Empty below format level 2.</summary>
    public SchemaTable Schemas { get; init; } = SchemaTable.Empty;

    /// <summary>
    /// The secret with which nodes prove their cluster membership to each other. Null below format level 2.
    /// </summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>The number of times that the secret was rotated. Zero below format level 3.</summary>
    public long SecretGeneration { get; init; }

    /// <summary>The secret before the last rotation. It is valid only while there are <see cref="NodesLackingSecret"/>.</summary>
    public ClusterSecret? PreviousSecret { get; init; }

    /// <summary>The members that have not confirmed that they stored <see cref="Secret"/>.</summary>
    public IEnumerable<NodeId> NodesLackingSecret =>
        Nodes.Values.Where(static node => node.LacksSecret && node.Status != NodeStatus.Removed).Select(static node => node.Id);

    /// <summary>
    /// The settings for authenticating peers, or null if the cluster has no secret. The secret becomes required, permanently, once every
    /// member has stored it.
    /// </summary>
    public PeerAuthentication? PeerAuthentication => Secret is null
        ? null
        : new PeerAuthentication(Secret, IsRequired: SecretGeneration > 0 || !NodesLackingSecret.Any())
        {
            Generation = SecretGeneration,
            Previous = NodesLackingSecret.Any() ? PreviousSecret : null,
        };

    /// <summary>
    /// The ID of the object store used for tiered storage, as stored in its <c>owner</c> object. Empty until the cluster is bound to a
    /// store.
    /// </summary>
    public Guid TierId { get; init; }

    /// <summary>True once this cluster has taken over segments that a lost cluster left in tiered storage.</summary>
    public bool IsRebuilt { get; init; }

    /// <summary>The total number of segments in all topics.</summary>
    public long SegmentCount { get; init; }

    /// <summary>The settings of work queues. Empty below format level 3.</summary>
    internal QueueTable Queues { get; init; } = QueueTable.Empty;

    /// <summary>The last reassignment of each partition that had one. Empty below format level 4.</summary>
    internal ImmutableSortedDictionary<PartitionId, RequestedReplicas> Reassignments { get; init; } =
        ImmutableSortedDictionary<PartitionId, RequestedReplicas>.Empty;

    /// <summary>The topic of that name, or null.</summary>
    public TopicMetadata? FindTopic(TopicName name) => TopicIds.TryGetValue(name, out TopicId id) ? Topics[id] : null;

    /// <summary>The topic of that id, or null.</summary>
    public TopicMetadata? FindTopic(TopicId id) => Topics.GetValueOrDefault(id);

    /// <summary>The partition of that id, or null.</summary>
    public PartitionMetadata? FindPartition(PartitionId id) => FindTopic(id.Topic)?.Find(id.Number);

    /// <summary>The node of that id, or null.</summary>
    public NodeMetadata? FindNode(NodeId id) => Nodes.GetValueOrDefault(id);

    /// <summary>
    /// Returns a topic's effective settings. Internal topics get at least the replication factor
    /// <see cref="TopicConfiguration.ReplicationFactorDefault"/>, because all other topics depend on them.
    /// </summary>
    public TopicSettings SettingsOf(TopicMetadata topic)
    {
        TopicSettings settings = topic.Configuration.OverDefaults(Configuration.TopicDefaults);
        if (topic.Configuration.Extra.ScheduleTarget is { } name && FindTopic(name) is { } target)
        {
            // A scheduled record keeps its partition number.
            return settings with { Partitioner = target.Configuration.Extra.Partitioner ?? Configuration.TopicDefaults.Partitioner };
        }

        return topic.IsInternal && settings.ReplicationFactor < TopicConfiguration.ReplicationFactorDefault
            ? settings with { ReplicationFactor = TopicConfiguration.ReplicationFactorDefault }
            : settings;
    }

    /// <summary>
    /// Gives a new topic a partitioner, so that all producers agree on it, and no later default moves its keys. A schedule topic uses its
    /// target's. Returns null if the settings become too long.
    /// </summary>
    internal TopicConfiguration? WithPartitioner(TopicConfiguration topic)
    {
        if (topic.Extra.Partitioner is not null || topic.Extra.ScheduleTarget is not null || Level < FormatLevel.Two)
        {
            return topic;
        }

        // CRC-32C stands for a cluster without a default.
        Partitioner chosen = Configuration.TopicDefaults.Partitioner;
        ExtraTopicSettings? extra = topic.Extra.With(chosen == Partitioner.Crc32C ? Partitioner.Crc32 : chosen);
        return extra is null ? null : topic with { Extra = extra };
    }

    /// <summary>True if the topic's policy includes <c>compact</c>, and the format level supports log compaction.</summary>
    public bool Compacts(TopicMetadata topic) => Level >= FormatLevel.Two && topic.Configuration.Extra.IsCompacted;

    /// <inheritdoc cref="Compacts(TopicMetadata)"/>
    public bool Compacts(TopicId topic) => FindTopic(topic) is { } found && Compacts(found);

    /// <summary>All partitions with their topics, by topic id and number.</summary>
    public IEnumerable<(PartitionId Id, TopicMetadata Topic, PartitionMetadata Partition)> Partitions()
    {
        foreach (TopicMetadata topic in Topics.Values)
        {
            for (int number = 0; number < topic.Partitions.Length; number++)
            {
                yield return (topic.PartitionId(number), topic, topic.Partitions[number]);
            }
        }
    }

    /// <summary>
    /// The partitions that were created, changed or deleted since <paramref name="before"/>. Skips the partitions of unchanged topics.
    /// </summary>
    internal IEnumerable<PartitionId> PartitionsChangedSince(ClusterMetadata before)
    {
        if (ReferenceEquals(before.Topics, Topics))
        {
            yield break;
        }

        int kept = Topics.Count;
        foreach ((TopicMetadata? known, TopicMetadata topic) in TopicsChangedSince(before))
        {
            kept -= known is null ? 1 : 0;
            for (int number = 0; number < topic.Partitions.Length; number++)
            {
                if (!ReferenceEquals(known?.Find(new PartitionNumber(number)), topic.Partitions[number]))
                {
                    yield return topic.PartitionId(number);
                }
            }
        }

        foreach (TopicMetadata deleted in kept == before.Topics.Count ? [] : before.Topics.Values.Where(old => !Topics.ContainsKey(old.Id)))
        {
            for (int number = 0; number < deleted.Partitions.Length; number++)
            {
                yield return deleted.PartitionId(number);
            }
        }
    }

    /// <summary>The topics that were created or changed since <paramref name="before"/>, in the order of their IDs.</summary>
    internal IEnumerable<(TopicMetadata? Before, TopicMetadata Now)> TopicsChangedSince(ClusterMetadata before) =>
        (Changes.Since(before.Changes)?.Select(id => Topics[id]) ?? Topics.Values)
            .Select(topic => (Before: before.FindTopic(topic.Id), Now: topic))
            .Where(static topic => !ReferenceEquals(topic.Before, topic.Now));

    internal ClusterMetadata With(TopicMetadata topic) => With(topic, addedSegments: 0);

    internal ClusterMetadata With(NodeMetadata node) => this with { Nodes = Nodes.SetItem(node.Id, node) };

    /// <summary>Replaces a partition and updates <see cref="SegmentCount"/>.</summary>
    internal ClusterMetadata With(PartitionId id, PartitionMetadata partition)
    {
        TopicMetadata topic = Topics[id.Topic];
        int added = partition.Segments.Count - topic.Partitions[id.Number.Value].Segments.Count;
        return With(topic with { Partitions = topic.Partitions.SetItem(id.Number.Value, partition) }, added);
    }

    private ClusterMetadata With(TopicMetadata topic, int addedSegments) => this with
    {
        Topics = Topics.SetItem(topic.Id, topic),
        Changes = Changes.Add(topic.Id),
        SegmentCount = SegmentCount + addedSegments,
    };
}
