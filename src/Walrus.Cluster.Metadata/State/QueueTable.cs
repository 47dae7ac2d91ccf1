using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>The queue settings of all groups. <paramref name="version"/> counts the changes. Immutable.</summary>
internal sealed class QueueTable(long version, ImmutableSortedDictionary<string, QueueSettings> groups)
{
    /// <summary>The limit of <see cref="Size"/>.</summary>
    public const int SizeMax = 10_000;

    private readonly HashSet<TopicId> _shareTopics = [.. groups.Values.SelectMany(static settings => settings.ShareTopics)];

    public static QueueTable Empty { get; } = new(0, ImmutableSortedDictionary.Create<string, QueueSettings>(StringComparer.Ordinal));

    public long Version => version;

    public ImmutableSortedDictionary<string, QueueSettings> Groups { get; } = groups;

    public bool HasDeadLetterTopics { get; } = groups.Values.Any(static one => one.Configs.ContainsKey(QueueConfig.DeadLetterTopic.Name));

    /// <summary>The number of groups. A share group counts once for each of its topics.</summary>
    public int Size => Groups.Values.Sum(static settings => Math.Max(1, settings.ShareTopics.Count));

    public QueueSettings Of(string group) => Groups.GetValueOrDefault(group, QueueSettings.None);

    public bool HasShareGroup(TopicId topic) => _shareTopics.Contains(topic);

    /// <summary>Lists the groups whose configs name this dead-letter topic.</summary>
    public IEnumerable<string> WithDeadLettersIn(TopicName topic) =>
        Groups.Where(group => group.Value.Text(QueueConfig.DeadLetterTopic) == topic.Value).Select(static group => group.Key);

    public QueueTable With(string group, QueueSettings settings) => new(version + 1, Set(Groups, group, settings));

    public QueueTable Without(TopicId deleted) => !HasShareGroup(deleted) ? this : new(version + 1, Groups.Aggregate(
        Groups, (all, group) => Set(all, group.Key, group.Value with { ShareTopics = group.Value.ShareTopics.Remove(deleted) })));

    private static ImmutableSortedDictionary<string, QueueSettings> Set(
        ImmutableSortedDictionary<string, QueueSettings> all, string group, QueueSettings settings) =>
        settings.IsEmpty ? all.Remove(group) : all.SetItem(group, settings);
}
