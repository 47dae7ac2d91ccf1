using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Broker.Access;
using Walrus.Broker.Clustering;
using Walrus.Broker.Commands.Groups;
using Walrus.Broker.Commands.Operators;
using Walrus.Broker.Commands.Saving;
using Walrus.Broker.Faults;
using Walrus.Broker.Membership;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Commands;

/// <summary>The commands of a node.</summary>
internal static class CommandSet
{
    /// <summary>One handler per command.</summary>
    public static CommandDispatcher Over(ClusterNode node, AccessGate gate, AuditLog audit, TimeProvider time, ScriptedAnswers? scripted = null)
    {
        TopicLookup topics = new(node.View, node.CatchUpAsync, time);
        MetadataChanges changes = new(node.Proposer, time);
        return new CommandDispatcher(
        [
            new RegisterHandler(topics, changes, new TopicPlacer(node.View, time)),
            new PutHandler(topics, node.Data.Router, new PartitionRotation()),
            new GetHandler(topics, node.Data.Cursors, new PartitionRotation()),
            new FetchHandler(topics, new EntryLookup(node.Data.Reader)),
            new StateHandler(topics, node.Data.Ends),
            new MetricsHandler(node.Group, node.View),
            new CaughtUpHandler(topics, new TopicsHandler(node.View, gate)),
            new ClusterHandler(node.Group, node.View, node.Data.ReportAsync, node.LevelOf) { Warning = () => node.PeerPortWarning.Current },
            new DescribeHandler(topics, node.View, node.Data.Ends),
            new DeleteHandler(topics, changes),
            new TrimHandler(topics, node.Data.Ends, changes),
            new ConfigureHandler(topics, node.View, changes),
            new DefaultsHandler(node.View),
            new SetDefaultsHandler(node.View, changes, node.Logging.CreateLogger<SetDefaultsHandler>()),
            new RemoveHandler(node.View, asked => GroupMembers.HasVote(node.Group.Status.Members, asked), changes),
            new DrainHandler(RequestKind.Drain, changes),
            new DrainHandler(RequestKind.Undrain, changes),
            new LevelHandler(node.View, node.LevelOf, changes),
            new ProducerHandler(new ProducerIds(changes)),
            new ProduceHandler(topics, node.Data.Router),
            new AppendHandler(topics, node.Data.Router, new PartitionRotation(), new BatchIntake(), time),
            new ReadHandler(topics, node.Data.Reader),
            new CaughtUpHandler(topics, new AccessHandler(node.View)),
            new SetAccessHandler(new AccessUpdater(node.View, node.Proposer, node.CatchUpAsync, time), audit),
            new CaughtUpHandler(topics, new SaveHandler(node.View, node.Data.Reader, time)),
            new RestoreHandler(topics, node.View, node.Data, changes, new TopicPlacer(node.View, time)),
            .. OfGroups(node.Data, gate, topics, time),
        ], () => node.View.State.Level)
        {
            Scripted = scripted,
        };
    }

    private static ICommandHandler[] OfGroups(DataPlane data, AccessGate gate, TopicLookup topics, TimeProvider time) =>
    [
        new GroupReadHandler(RequestKind.Take, topics, data.Groups, time),
        new GroupReadHandler(RequestKind.Receive, topics, data.Groups, time),
        new SettleHandler(RequestKind.Ack, topics, data.Groups),
        new SettleHandler(RequestKind.Release, topics, data.Groups),
        new SettleHandler(RequestKind.Extend, topics, data.Groups),
        new SeekHandler(topics, data.Groups, data.Ends),
        new GroupHandler(topics, data.Groups, data.Ends),
        new GroupsHandler(topics, data.Groups, gate),
        new ForgetHandler(topics, data.Groups),
    ];
}
