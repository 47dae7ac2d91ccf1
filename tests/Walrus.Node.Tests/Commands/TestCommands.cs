using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Commands;

/// <summary>Builds native command handlers on a real node, with a topic lookup that the test controls.</summary>
internal static class TestCommands
{
    public static Authorizer Authorizer { get; } =
        new(() => ClusterMetadata.Empty.Access, recovers: false, new AuditLog(NullLoggerFactory.Instance));

    public static LogServices Services(ClusterNode node, TopicLookup topics) =>
        new(node.View, topics, node.Proposer, node.Data, TimeProvider.System);

    public static DeliveryCommands Deliveries(ClusterNode node, TopicLookup topics, TimeProvider time) =>
        new(new DeliveryService(node.View, topics, topics, node.Data.Cursors, node.Data.Groups, time));

    public static TopicCommands Topics(ClusterNode node, TopicLookup topics, CommittedEnds? ends = null) => new(
        new TopicService(node.View, topics, Services(node, topics).Metadata, ends ?? node.Data.Ends, TimeProvider.System),
        node.Data.Contents,
        node.Data.Schedules,
        node.View,
        Authorizer);

    public static ValueTask<Reply> RunAsync(this ICommandHandler handler, string command, CancellationToken left = default) =>
        handler.HandleAsync(new ClientSession("test", isSecure: false), RequestParser.Parse(Encoding.UTF8.GetBytes(command)), left);
}
