using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Connects the native command handlers to the services.</summary>
internal static class CommandSet
{
    public static CommandDispatcher Create(ClusterNode node, BrokerServices services, SecurityContext security) => new(
        [
            new ProduceCommands(services.Log.Produce),
            new FetchCommands(services.Log.Fetch),
            new DeliveryCommands(services.Deliveries),
            new GroupCommands(services.Groups, security.Authorizer),
            new TopicCommands(services.Log.Topics, services.Sizes, services.Schedules, node.View, security.Authorizer),
            new AdminCommandHandler(new AdminRequestRouter(services, security.Authorizer)),
            new ClusterCommands(services, node),
            new AccessCommands(services.Access, services.Log.Lookup),
        ])
    {
        IsOutOfService = () => node.View.HasHungDisk() && !node.IsAlone,
    };
}
