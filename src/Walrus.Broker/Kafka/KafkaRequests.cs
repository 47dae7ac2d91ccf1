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
        AccessUpdater access = new(node.View, node.Proposer, node.CatchUpAsync, time);
        return new KafkaGate(CreateDispatcher(context, departure), context, door, access);
    }

    /// <summary>The handlers, without authorization. They also serve the requests that other nodes relay.</summary>
    public static KafkaDispatcher CreateDispatcher(KafkaContext context, Departure departure)
    {
        Brokers brokers = new(context);
        TopicCreation creation = new(context, new TopicPlacer(context.View, context.Time));
        KafkaDispatcher dispatcher = new(
        [
            new MetadataHandler(context, brokers, creation),
            new Records.ProduceHandler(context, new BatchIntake()),
            new Records.FetchHandler(context),
            new OffsetsHandler(context),
            new DeletionHandler(context),
            new ProducerIdHandler(new ProducerIds(new MetadataChanges(context.Proposer, context.Time))),
            new Topics.TopicsHandler(context, creation),
            new DirectoriesHandler(context),
            new ConfigsHandler(context),
            new CoordinatorHandler(context, brokers, creation),
            Relaying(new MembersHandler(context.Data.KafkaGroups)),
            Relaying(new PositionsHandler(context, context.Data.KafkaGroups)),
            Relaying(new GroupsHandler(context.Data.KafkaGroups)),
        ], KafkaGate.Keys);
        context.Data.KafkaRelay.Serve(dispatcher);
        return dispatcher;

        RelayingHandler Relaying(IKafkaHandler here) => new(here, context, departure);
    }
}
