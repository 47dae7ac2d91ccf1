using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Access;
using Walrus.Broker.Clustering;
using Walrus.Broker.Commands;
using Walrus.Broker.Connections;
using Walrus.Broker.Http;
using Walrus.Broker.Http.Watching;
using Walrus.Broker.Kafka;
using Walrus.Broker.Kafka.Connections;
using Walrus.Broker.Links;
using Walrus.Broker.Metrics;
using Walrus.Broker.Options;
using Walrus.Storage;

namespace Walrus.Broker.Hosting;

/// <summary>The services that a node consists of.</summary>
internal static class NodeServices
{
    /// <summary>Registers the parts of a node. Everything is a singleton: a process is one node.</summary>
    public static void AddNode(this IServiceCollection services, NodeOptions options, OpenEngine openEngine, TimeProvider time)
    {
        services.AddMetrics();
        services.AddSingleton(options);
        services.AddSingleton(openEngine);
        services.AddSingleton(time);
        services.AddSingleton(_ => new BeatTime(time));
        services.AddSingleton<NodeStore>();
        services.AddSingleton<NodeCluster>();
        services.AddSingleton<NodeStanding>();
        services.AddSingleton<PrometheusExporter>();
        services.AddSingleton(provider => new Telemetry(
            provider.GetRequiredService<PrometheusExporter>(), options.NodeId.ToString(), options.ExportsOtlp ? provider.GetRequiredService<ILogger<Telemetry>>() : null));
        services.AddSingleton(provider => provider.GetRequiredService<IMeterFactory>().Create(Telemetry.NodeMeter, NodeVersion.Text));
        services.AddSingleton<ConnectionProbe>();
        services.AddSingleton<NodeProbe>();
        services.AddSingleton<ConsumerProbe>();
        services.AddSingleton<HttpEndpoints>();
        services.AddSingleton<ConsoleEndpoints>();
        services.AddSingleton<ClusterWatch>();
        services.AddSingleton(new ConnectionSlots(options.ConnectionsMax));
        services.AddSingleton(FileDescriptors.OfThisProcess());
        services.AddSingleton(provider => new ClientTls(options, time, provider.GetRequiredService<ILogger<NodeCertificates>>()));
        services.AddSingleton(new WindowLimits { EntryBytesMax = options.FrameBytesMax });
        services.AddSingleton(provider => new FrameIdleWatch(provider.GetRequiredService<TimeProvider>(), options.FrameIdleMax));
        Func<ILoggerFactory, TokenDesk?> tokens = TokenKeys.Prepare(options.Tokens, time);
        services.AddSingleton(provider => new Lazy<AccessDoor>(() =>
        {
            NodeCluster cluster = provider.GetRequiredService<NodeCluster>();
            ILoggerFactory loggers = provider.GetRequiredService<ILoggerFactory>();
            return AccessDoor.Of(() => cluster.Part!.View.State, options.RecoversAccess, tokens(loggers), loggers, time, options.ClientMemoryBytes);
        }));
        services.AddSingleton(provider => new Lazy<HttpLogin>(() =>
            new HttpLogin(provider.GetRequiredService<Lazy<AccessDoor>>().Value, options.ClientCertificates?.Rules, time)));
        services.AddSingleton(provider => new Lazy<ConnectionServices>(() => Shared(provider)));
        services.AddSingleton(provider => new Lazy<KafkaConnectionServices>(() => ForKafka(provider)));
        services.AddSingleton<ClientConnectionHandler>();
    }

    private static ConnectionServices Shared(IServiceProvider provider)
    {
        NodeOptions options = provider.GetRequiredService<NodeOptions>();
        ClusterNode node = provider.GetRequiredService<NodeCluster>().Part!;
        AccessDoor door = provider.GetRequiredService<Lazy<AccessDoor>>().Value;
        return new ConnectionServices(
            new GuardedCommands(CommandSet.Over(node, door.Gate, door.Audit, provider.GetRequiredService<TimeProvider>(), options.Faults?.Answers), door),
            provider.GetRequiredService<WindowLimits>(),
            options.FrameBytesMax,
            provider.GetRequiredService<ConnectionProbe>(),
            provider.GetRequiredService<TimeProvider>(),
            () => node.Data.Router.Room.WaitAsync(CancellationToken.None))
        {
            MessageSizes = new Services.MessageSizeLimits(() => node.View.State, options.FrameBytesMax),
        };
    }

    private static KafkaConnectionServices ForKafka(IServiceProvider provider)
    {
        NodeStore store = provider.GetRequiredService<NodeStore>();
        NodeOptions options = provider.GetRequiredService<NodeOptions>();
        TimeProvider time = provider.GetRequiredService<TimeProvider>();
        KafkaOptions kafka = new()
        {
            CreatesTopics = options.CreatesTopics,
            Partitions = options.KafkaPartitions,
            BatchBytesMax = options.FrameBytesMax + 12,
            FirstRebalanceDelay = options.FirstRebalanceDelay,
            Directory = Path.GetFullPath(store.Directory),
            Scripted = options.Faults?.Answers,
            Advertised = provider.GetRequiredService<NodeCluster>().Part!.Advertised,
        };
        ClusterNode node = provider.GetRequiredService<NodeCluster>().Part!;
        Departure departure = new(node.View, node.HandOverAsync, time);
        return new KafkaConnectionServices(
            KafkaRequests.Over(node, kafka, provider.GetRequiredService<Lazy<AccessDoor>>().Value, departure, time),
            departure,
            provider.GetRequiredService<ConnectionProbe>(),
            time,
            () => node.Data.Router.Room.WaitAsync(CancellationToken.None),
            provider.GetRequiredService<ILoggerFactory>().CreateLogger<KafkaConnection>());
    }
}
