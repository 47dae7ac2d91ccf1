using Walrus.Broker.Frontends.Kafka.Topics;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles FindCoordinator. A group's coordinator is the leader of its partition of the internal group topic.</summary>
internal sealed class FindCoordinatorHandler(KafkaContext context, Brokers brokers) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.FindCoordinator];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        FindCoordinatorRequest request = (FindCoordinatorRequest)call.Fields;
        if (request.Kind == FindCoordinatorRequest.Group
            && context.View.HasMajority
            && context.View.State.FindTopic(GroupTopic.Name) is null)
        {
            _ = await context.Services.Topics.CreateAsync(
                new TopicDefinition(GroupTopic.Name, GroupTopic.Partitions) { Configuration = GroupTopic.Configuration });
        }

        return new KafkaReply(new FindCoordinatorResponse([.. request.Keys.Select(key => Find(request.Kind, key, call.Client))]));
    }

    /// <summary>
    /// Returns the node to report as a group's coordinator. If this node cannot reach a majority, it reports a node on the other side of
    /// the network partition, which forwards requests to the real coordinator.
    /// </summary>
    private NodeId? CoordinatorOf(string group) => context.View.HasMajority
        ? GroupHost.LeaderOf(context.View, group)?.Node
        : ClientRouting.FindUnreachable(context.View, context.Time.GetUtcNow());

    private FoundCoordinator Find(sbyte kind, string key, ClientOrigin client) => kind switch
    {
        FindCoordinatorRequest.Group when CoordinatorOf(key) is { } id && context.View.State.FindNode(id) is { } node =>
            new FoundCoordinator(key, KafkaError.None, brokers.Of(node, client)),
        FindCoordinatorRequest.Group =>
            new FoundCoordinator(key, KafkaError.CoordinatorNotAvailable, null, "the group's coordinator is changing"),

        // Returns this node, whose InitProducerId then rejects the transactional ID.
        FindCoordinatorRequest.Transaction =>
            new FoundCoordinator(key, KafkaError.None, brokers.Of(context.View.State.FindNode(context.View.Own.Node)!, client)),
        _ => new FoundCoordinator(key, KafkaError.InvalidRequest, null, "unsupported coordinator key type"),
    };
}
