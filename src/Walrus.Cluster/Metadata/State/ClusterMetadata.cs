using System.Collections.Immutable;
using Walrus.Peers;
using Walrus.Security;

namespace Walrus.Cluster;

/// <summary>
/// What the cluster has agreed on, after one command. Never changes, so readers on any thread keep it as long as they like; the next command makes
/// another one that shares whatever it left alone.
/// </summary>
public sealed record ClusterMetadata
{
    private ClusterMetadata()
    {
    }

    /// <summary>Before the first command.</summary>
    public static ClusterMetadata Empty { get; } = new();

    /// <summary>The last command included.</summary>
    public MetadataVersion Version { get; init; }

    /// <summary>Which cluster this is; <see cref="ClusterId.None"/> until it is founded, and until then every other command is refused.</summary>
    public ClusterId Cluster { get; init; }

    /// <summary>What the cluster may hold. Never goes back.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>
    /// A random number that came with the level: from it all nodes work out the same ids for what was made without one. Zero at the first level.
    /// </summary>
    public Guid Seed { get; init; }

    /// <summary>What holds for the whole cluster.</summary>
    public ClusterConfiguration Configuration { get; init; } = ClusterConfiguration.Default;

    /// <summary>Counts the changes of <see cref="Configuration"/>.</summary>
    public ConfigurationVersion ConfigurationVersion { get; init; } = ConfigurationVersion.First;

    /// <summary>All topics, internal ones included, in the order of their ids.</summary>
    public ImmutableSortedDictionary<TopicId, TopicMetadata> Topics { get; init; } = ImmutableSortedDictionary<TopicId, TopicMetadata>.Empty;

    /// <summary>The ids of all topics by name.</summary>
    public ImmutableDictionary<TopicName, TopicId> TopicIds { get; init; } = ImmutableDictionary<TopicName, TopicId>.Empty;

    /// <summary>All nodes, removed ones included, in the order of their ids.</summary>
    public ImmutableSortedDictionary<NodeId, NodeMetadata> Nodes { get; init; } = ImmutableSortedDictionary<NodeId, NodeMetadata>.Empty;

    /// <summary>The id of the next topic.</summary>
    public TopicId NextTopic { get; init; } = TopicId.First;

    /// <summary>The serial of the next segment; none at the first level, which gives none.</summary>
    public SegmentSerial NextSerial { get; init; }

    /// <summary>The id of the next node that brings none: above every id that was ever registered.</summary>
    public NodeId NextNode { get; init; } = new(1);

    /// <summary>Tracked from level 2.</summary>
    public FirstEpochs FirstEpochs { get; init; } = FirstEpochs.Initial;

    /// <summary>The next unused producer id.</summary>
    public ProducerId NextProducer { get; init; } = new(1);

    /// <summary>Which clients are served, and what each may do.</summary>
    public AccessTable Access { get; init; } = AccessTable.Empty;

    /// <summary>The key with which peers prove their membership. Created once, at level 2.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>Null without a secret. The secret becomes required, permanently, once every member has stored it.</summary>
    public PeerAuthentication? PeerAuthentication => Secret is null
        ? null
        : new PeerAuthentication(Secret, !Nodes.Values.Any(static node => node.LacksSecret && node.Status != NodeStatus.Removed));

    /// <summary>Segments of all topics together.</summary>
    public long SegmentCount { get; init; }

    /// <summary>The topic of that name, or null.</summary>
    public TopicMetadata? FindTopic(TopicName name) => TopicIds.TryGetValue(name, out TopicId id) ? Topics[id] : null;

    /// <summary>The topic of that id, or null.</summary>
    public TopicMetadata? FindTopic(TopicId id) => Topics.GetValueOrDefault(id);

    /// <summary>The partition of that id, or null.</summary>
    public PartitionMetadata? FindPartition(PartitionId id) => FindTopic(id.Topic)?.Find(id.Number);

    /// <summary>The node of that id, or null.</summary>
    public NodeMetadata? FindNode(NodeId id) => Nodes.GetValueOrDefault(id);

    /// <summary>
    /// What holds for <paramref name="topic"/>. Internal topics have <see cref="Limits.ReplicationFactorDefault"/> copies at least: all others rest on them,
    /// also those that have more than the cluster's default.
    /// </summary>
    public TopicSettings SettingsOf(TopicMetadata topic)
    {
        TopicSettings settings = topic.Configuration.OverDefaults(Configuration.TopicDefaults);
        return topic.IsInternal && settings.ReplicationFactor < Limits.ReplicationFactorDefault ? settings with { ReplicationFactor = Limits.ReplicationFactorDefault } : settings;
    }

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

    /// <summary>This state with <paramref name="topic"/> in place of what had its id.</summary>
    internal ClusterMetadata With(TopicMetadata topic) => this with { Topics = Topics.SetItem(topic.Id, topic) };

    /// <summary>This state with <paramref name="node"/> in place of what had its id.</summary>
    internal ClusterMetadata With(NodeMetadata node) => this with { Nodes = Nodes.SetItem(node.Id, node) };

    /// <summary>This state with <paramref name="partition"/> in place of what had its id, and its segments counted.</summary>
    internal ClusterMetadata With(PartitionId id, PartitionMetadata partition)
    {
        TopicMetadata topic = Topics[id.Topic];
        int added = partition.Segments.Count - topic.Partitions[id.Number.Value].Segments.Count;
        return With(topic with { Partitions = topic.Partitions.SetItem(id.Number.Value, partition) }) with { SegmentCount = SegmentCount + added };
    }
}
