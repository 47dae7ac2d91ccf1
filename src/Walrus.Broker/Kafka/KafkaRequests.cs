using Walrus.Broker.Access;
using Walrus.Cluster;
using Walrus.Broker.Clustering;
using Walrus.Broker.Commands;
using Walrus.Broker.Kafka.Access;
using Walrus.Broker.Kafka.Configs;
using Walrus.Broker.Kafka.Groups;
using Walrus.Broker.Kafka.Records;
using Walrus.Broker.Kafka.Topics;
using Walrus.Storage;

namespace Walrus.Broker.Kafka;

/// <summary>The Kafka requests of a node.</summary>
internal static class KafkaRequests
{
    /// <summary>A handler for each that is offered, behind their gate.</summary>
    public static KafkaGate Over(ClusterNode node, KafkaOptions options, AccessDoor door, Departure departure, TimeProvider time)
    {
        KafkaContext context = new(node.View, new TopicLookup(node.View, node.CatchUpAsync, time), node.Data, node.Proposer, time, options);
        Brokers brokers = new(context);
        TopicCreation creation = new(context, new TopicPlacer(node.View, time));
        KafkaDispatcher dispatcher = new(
        [
            new MetadataHandler(context, brokers, creation),
            new Records.ProduceHandler(context, new BatchIntake()),
            new Records.FetchHandler(context),
            new OffsetsHandler(context),
            new DeletionHandler(context),
            new ProducerIdHandler(new ProducerIds(new MetadataChanges(node.Proposer, time))),
            new Topics.TopicsHandler(context, creation),
            new DirectoriesHandler(context),
            new ConfigsHandler(context),
            new CoordinatorHandler(context, brokers, creation),
            Relaying(new MembersHandler(node.Data.KafkaGroups)),
            Relaying(new PositionsHandler(context, node.Data.KafkaGroups)),
            Relaying(new GroupsHandler(node.Data.KafkaGroups)),
        ], KafkaGate.Keys);
        node.Data.KafkaRelay.Serve(dispatcher);
        return new KafkaGate(dispatcher, context, door, new AccessUpdater(node.View, node.Proposer, node.CatchUpAsync, time));

        RelayingHandler Relaying(IKafkaHandler here) => new(here, context, departure);
    }
}
