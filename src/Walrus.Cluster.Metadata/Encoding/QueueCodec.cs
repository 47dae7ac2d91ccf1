using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Encodes queue settings (docs/internals/formats/metadata.md).</summary>
internal static class QueueCodec
{
    public static MetadataWriter Write(this MetadataWriter into, QueueSettings settings) => into
        .List(settings.Configs, static (to, config) => to.Name(config.Key).Name(config.Value))
        .List(settings.ShareTopics, static (to, topic) => to.Number(topic.Value));

    public static MetadataWriter Write(this MetadataWriter into, QueueTable table) =>
        into.Number(table.Version).List(table.Groups, static (to, group) => to.Name(group.Key).Write(group.Value));

    public static QueueSettings ReadQueueSettings(this ref MetadataReader from)
    {
        ImmutableArray<KeyValuePair<string, string>> configs =
            from.List(QueueConfig.All.Length, static (ref at) => KeyValuePair.Create(at.Name(), at.Name()));
        ImmutableArray<TopicId> topics = from.List(MetadataRules.TopicsMax, static (ref at) => new TopicId(at.Number()));
        QueueSettings settings = new(QueueSettings.None.Configs.SetItems(configs), [.. topics]);
        bool isSorted = settings.Configs.SequenceEqual(configs) && settings.ShareTopics.SequenceEqual(topics);
        from.Require(isSorted && settings.FindProblem() is null);
        return settings;
    }

    public static QueueTable ReadQueues(this ref MetadataReader from)
    {
        long version = from.Number();
        ImmutableArray<KeyValuePair<string, QueueSettings>> groups =
            from.List(QueueTable.SizeMax, static (ref at) => KeyValuePair.Create(at.Name(), at.ReadQueueSettings()));
        QueueTable table = version == 0 ? QueueTable.Empty : new(version, QueueTable.Empty.Groups.SetItems(groups));
        from.Require(table.Groups.SequenceEqual(groups));
        return table;
    }
}
