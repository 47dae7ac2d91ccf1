using Walrus.Cluster.Metadata;
using Walrus.Kafka.Groups;
using Walrus.Security;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// Derives the <see cref="TopicCatalog"/> from the metadata and caches it. A segment rollover does not invalidate the cached catalog.
/// Thread-safe.
/// </summary>
internal sealed class TopicCatalogs(IClusterView view)
{
    private readonly Lock _gate = new();
    private ClusterMetadata? _seen;
    private (TopicId Next, int Topics, int Partitions, long Access) _version;
    private TopicCatalog _catalog = TopicCatalog.Empty;

    public TopicCatalog Current()
    {
        lock (_gate)
        {
            ClusterMetadata state = view.State;
            if (ReferenceEquals(state, _seen))
            {
                return _catalog;
            }

            _seen = state;
            AccessTable access = state.Access;
            (TopicId, int, int, long) version =
                (state.NextTopic, state.Topics.Count, state.Topics.Values.Sum(static topic => topic.Partitions.Length), access.Version);
            if (version != _version)
            {
                _version = version;
                _catalog = new TopicCatalog(
                    [
                        .. state.Topics.Values.Where(static topic => !topic.IsInternal)
                            .Select(
                                static topic => new CatalogTopic(topic.Id, topic.Uuid.Value, topic.Name.Value, topic.Partitions.Length)),
                    ],
                    (who, topic) => access.Rules.Allows(
                        new(who.User, who.Subject, who.Host, who.TokenGroups), Operation.Describe, ResourceKind.Topic, topic));
            }

            return _catalog;
        }
    }
}
