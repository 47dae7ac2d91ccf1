using Walrus.Broker.Frontends.Kafka.Topics;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Relaying;

/// <summary>Handles FindCoordinator. A key's coordinator is the leader of its partition of an internal topic.</summary>
internal sealed class FindCoordinatorHandler(KafkaContext context, Brokers brokers) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.FindCoordinator];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        FindCoordinatorRequest request = (FindCoordinatorRequest)call.Fields;
        if (request.Kind is FindCoordinatorRequest.Group or FindCoordinatorRequest.Transaction)
        {
            _ = await context.EnsureCoordinatorsAsync(
                request.Kind == FindCoordinatorRequest.Group ? GroupTopic.Name : TransactionTopic.Name);
        }

        return new KafkaReply(new FindCoordinatorResponse([.. request.Keys.Select(key => Find(request.Kind, key, call.Client))]));
    }

    /// <summary>
    /// Returns the node to report as a coordinator. If this node cannot reach a majority or the coordinator, or has lost the role to a disk
    /// fault, it reports a node that may work, which forwards requests to the real coordinator.
    /// </summary>
    private NodeId? ChooseNode(ICoordinatorHost coordinators, string key)
    {
        IClusterView view = context.View;
        NodeId? known = coordinators.LeaderOf(key)?.Node;
        if (!view.HasMajority || (known is null && view.Health.HasDiskFault(view.Own.Node)))
        {
            return ClientRouting.FindUnreachable(view, context.Time.GetUtcNow());
        }

        return known ?? (coordinators.LastSegmentOf(key) is { } segment ? ClientRouting.FindDetour(view, segment) : null);
    }

    private FoundCoordinator Locate(ICoordinatorHost coordinators, string key, ClientOrigin client) =>
        ChooseNode(coordinators, key) is { } id && context.View.State.FindNode(id) is { } node
            ? new FoundCoordinator(key, KafkaError.None, brokers.Of(node, client))
            : new FoundCoordinator(key, KafkaError.CoordinatorNotAvailable, null, "no coordinator is available at the moment; retry later");

    private FoundCoordinator Find(sbyte kind, string key, ClientOrigin client) => kind switch
    {
        FindCoordinatorRequest.Group => Locate(context.Data.KafkaGroups, key, client),
        FindCoordinatorRequest.Transaction => Locate(context.Data.Transactions.Coordinators, key, client),
        _ => new FoundCoordinator(key, KafkaError.InvalidRequest, null, "unsupported coordinator key type"),
    };
}
