using Microsoft.Extensions.Logging;
using Walrus.Broker.Frontends.Kafka.Access;
using Walrus.Broker.Frontends.Kafka.Configs;
using Walrus.Broker.Frontends.Kafka.Fetching;
using Walrus.Broker.Frontends.Kafka.Groups;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Frontends.Kafka.Relaying;
using Walrus.Broker.Frontends.Kafka.Shares;
using Walrus.Broker.Frontends.Kafka.Topics;
using Walrus.Broker.Frontends.Kafka.Transactions;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Consensus.Runtime;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>Builds the Kafka request pipeline.</summary>
internal static class KafkaRequests
{
    /// <summary>Creates the handlers of all supported APIs, wrapped in the authorizer.</summary>
    public static KafkaAuthorizer Create(
        ClusterNode node,
        BrokerServices services,
        KafkaOptions options,
        SecurityContext security,
        ControlledShutdown shutdown,
        TimeProvider time)
    {
        KafkaContext context = new(node.View, services.Log, node.Data, time, options)
        {
            Log = node.Logging.CreateLogger<KafkaContext>(),
            Recent = node.Recent,
            Census = node.Census,
        };
        KafkaDispatcher dispatcher = CreateDispatcher(context, services.Queues, shutdown, () => node.Group.Status, security.Audit);
        return new KafkaAuthorizer(dispatcher, context, security, services.Access);
    }

    /// <summary>The handlers, without authorization. They also serve the requests that other nodes relay.</summary>
    public static KafkaDispatcher CreateDispatcher(
        KafkaContext context, QueueServices queues, ControlledShutdown shutdown, Func<RaftStatus> raft, AuditLog? audit = null)
    {
        Brokers brokers = new(context);
        TopicCreation creation = new(context);
        KafkaDispatcher dispatcher = new(
        [
            new MetadataHandler(context, brokers, creation),
            new ProduceHandler(context, context.Services.Produce),
            new FetchHandler(context),
            new ListOffsetsHandler(context),
            new DeleteRecordsHandler(context),
            new TopicsHandler(context, creation),
            new DescribeLogDirsHandler(context),
            new PlacementHandler(context),
            new QuorumHandler(context, raft),
            new ConfigsHandler(context, new GroupConfigs(context, queues.Configs)),
            new ShareFetchHandler(context, queues),
            new ShareOffsetsHandler(context, queues),
            new FindCoordinatorHandler(context, brokers),
            ForGroups(new MembersHandler(context.Data.KafkaGroups)),
            ForGroups(new GroupOffsetsHandler(context, context.Data.KafkaGroups)),
            ForGroups(new GroupsHandler(context.Data.KafkaGroups, new GroupAudit(context), queues, context.View)),
            ForTransactions(new TransactionsHandler(context)),
            ForTransactions(new TransactionAdminHandler(context)),
        ], KafkaAuthorizer.Keys, context.View) { Audit = audit };
        context.Data.KafkaRelay.Serve(new RelayTarget(dispatcher));
        return dispatcher;

        RelayingHandler ForGroups(IKafkaHandler here) => new(here, context.Data.KafkaGroups, context, shutdown);

        RelayingHandler ForTransactions(IKafkaHandler here) => new(here, context.Data.Transactions.Coordinators, context, shutdown);
    }
}
