using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>Maps the topic IDs in a request to topic names, because ACLs refer to topics by name.</summary>
/// <param name="Names">Null when the request has no IDs.</param>
/// <param name="Unresolved">The error for an ID that is not in <paramref name="Names"/>.</param>
internal readonly record struct TopicIds(IReadOnlyDictionary<Guid, string>? Names, KafkaError Unresolved)
{
    /// <summary>
    /// Resolves a request's topic IDs to names. If an ID is unknown on this node, first catches up with the metadata leader, at most once
    /// per request.
    /// </summary>
    public static async ValueTask<TopicIds> ResolveAsync(object request, KafkaContext context)
    {
        (IEnumerable<TopicReference> topics, KafkaError whenUncertain) = request switch
        {
            FetchRequest fetch => (fetch.Topics.Select(static topic => topic.Topic), KafkaError.NotLeader),
            MetadataRequest { Topics: { } named } => (named, KafkaError.LeaderNotAvailable),
            DeleteTopicsRequest delete => (delete.Topics, KafkaError.RequestTimedOut),
            _ => (Enumerable.Empty<TopicReference>(), KafkaError.None),
        };
        Dictionary<Guid, string>? names = null;
        bool? isCurrent = null;
        foreach (TopicReference reference in topics.Where(static topic => topic.Name is null))
        {
            string? name = context.FindById(reference.Id)?.Name.Value;
            if (name is null && isCurrent is null)
            {
                isCurrent = await context.Topics.TryCatchUpAsync();
                name = context.FindById(reference.Id)?.Name.Value;
            }

            if (name is not null)
            {
                (names ??= [])[reference.Id] = name;
            }
        }

        return new TopicIds(names, isCurrent == false ? whenUncertain : KafkaError.UnknownTopicId);
    }

    /// <summary>
    /// Whether the client may perform the operation on the topic. False if the topic's ID could not be resolved to a name.
    /// </summary>
    public bool Allows(KafkaRights may, Operation operation, TopicReference topic) =>
        NameOf(topic) is { } name && may.Topic(operation, name);

    /// <summary>The error for a topic that <see cref="Allows"/> has rejected.</summary>
    public KafkaError ErrorOf(TopicReference topic) => NameOf(topic) is null ? Unresolved : KafkaError.TopicAuthorizationFailed;

    private string? NameOf(TopicReference topic) => topic.Name ?? Names?.GetValueOrDefault(topic.Id);
}
