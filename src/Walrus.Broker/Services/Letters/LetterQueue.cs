using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>The dead letters of one group for one topic. Queues can share the dead-letter topic <paramref name="Letters"/>.</summary>
internal sealed record LetterQueue(TopicMetadata Source, string Group, TopicMetadata Letters)
{
    /// <summary>The group of <see cref="Letters"/> that stores which letters are closed.</summary>
    public CursorName ClosingGroup { get; } = LetterGroups.Of(Source.Name, Group);

    /// <summary>Returns null if the group has no dead-letter topic, or if that topic does not exist.</summary>
    public static LetterQueue? Find(ClusterMetadata state, TopicMetadata source, string group) =>
        LetterTopics.Find(state, group) is { } name && state.FindTopic(name) is { } letters ? new(source, group, letters) : null;

    /// <summary>Returns null for a record that is not a letter of this queue.</summary>
    public ParsedLetter? Parse(Entry record) => DeadLetterFormat.Parse(record, Source.Name, Group);
}
