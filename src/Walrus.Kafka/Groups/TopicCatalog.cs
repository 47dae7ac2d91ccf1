using Walrus.Kafka.Patterns;

namespace Walrus.Kafka.Groups;

/// <summary>A topic that consumers can subscribe to.</summary>
public sealed record CatalogTopic(TopicId Id, Guid Uuid, string Name, int Partitions);

/// <summary>An immutable snapshot of the cluster's topics. It is replaced whenever topics, partition counts or ACLs change.</summary>
public sealed class TopicCatalog(IReadOnlyList<CatalogTopic> topics, Func<GroupPrincipal, string, bool> mayDescribe)
{
    private readonly Dictionary<string, CatalogTopic> _byName = topics.ToDictionary(static topic => topic.Name, StringComparer.Ordinal);
    private readonly Dictionary<TopicId, CatalogTopic> _byId = topics.ToDictionary(static topic => topic.Id);
    private readonly ILookup<Guid, CatalogTopic> _byUuid = topics.ToLookup(static topic => topic.Uuid);

    /// <summary>A catalog without topics.</summary>
    public static TopicCatalog Empty { get; } = new([], static (_, _) => false);

    /// <summary>Identifies the catalog without keeping it in memory.</summary>
    internal object Version { get; } = new();

    internal CatalogTopic? Find(string name) => _byName.GetValueOrDefault(name);

    internal CatalogTopic? Find(TopicId id) => _byId.GetValueOrDefault(id);

    /// <summary>Returns null if the pattern is invalid or exceeds the budget.</summary>
    internal List<CatalogTopic>? Match(string pattern, MatchBudget budget) =>
        budget.IsExhausted ? null : KafkaRegex.TryCompile(pattern, out _)?.Filter(topics, static topic => topic.Name, budget);

    internal bool MayDescribe(GroupPrincipal? principal, CatalogTopic topic) => principal is null || mayDescribe(principal, topic.Name);

    /// <summary>
    /// Converts an assignment to partition keys. Omits the partitions of unknown topics, as do all conversions in this class.
    /// </summary>
    internal HashSet<PositionKey> KeysOf(IEnumerable<AssignedTopic> assignment) =>
        [.. assignment.SelectMany(topic => KeysOf(_byUuid[topic.Id].FirstOrDefault(), topic.Partitions))];

    internal HashSet<PositionKey> KeysOf(IEnumerable<TopicPartitions> assignment) =>
        [.. assignment.SelectMany(topic => KeysOf(Find(topic.Topic), topic.Partitions))];

    internal AssignedTopic[] TopicsOf(IEnumerable<PositionKey> keys) =>
    [
        .. from key in keys
           group key.Partition by key.Topic into partitions
           let topic = Find(partitions.Key)
           where topic is not null
           orderby topic.Id
           select new AssignedTopic(topic.Uuid, [.. partitions.Order()], topic.Name),
    ];

    private static IEnumerable<PositionKey> KeysOf(CatalogTopic? topic, IEnumerable<int> partitions) =>
        topic is null
            ? [] : partitions.Where(number => (uint)number < topic.Partitions).Select(number => new PositionKey(topic.Id, number));
}
