using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Frontends.Http.SignIn;
using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Frontends.Kafka.Connections;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Frontends.Native.Connections;
using Walrus.Broker.Network;
using Walrus.Broker.Node;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Broker.Hosting;

/// <summary>The composition root: registers a node's components as singletons.</summary>
internal static class NodeServices
{
    public static void AddNode(this IServiceCollection services, NodeOptions options, OpenEngine openEngine, TimeProvider time)
    {
        services.AddMetrics();
        services.AddSingleton(options);
        services.AddSingleton(openEngine);
        services.AddSingleton(time);
        services.AddSingleton(_ => new CoalescingTimeProvider(time));
        services.AddSingleton<NodeStore>();
        services.AddSingleton<ClusterNodeHandle>();
        services.AddSingleton<LifecycleState>();
        services.AddSingleton<PrometheusExporter>();
        services.AddSingleton(provider => new TelemetryPipeline(
            provider.GetRequiredService<PrometheusExporter>(),
            new MeterOwner(
                provider.GetRequiredService<IMeterFactory>(), options.NodeId, provider.GetRequiredService<NodeStore>().Directory),
            options.AddOtlpExporter,
            provider.GetRequiredService<ILogger<TelemetryPipeline>>()));
        services.AddSingleton(provider =>
            provider.GetRequiredService<IMeterFactory>().Create(TelemetryPipeline.NodeMeter, NodeVersion.Text));
        services.AddSingleton<ConnectionProbe>();
        services.AddSingleton<NodeProbe>();
        services.AddSingleton<ConsumerProbe>();
        services.AddSingleton<BacklogProbe>();
        services.AddSingleton<ReplicationProbe>();
        services.AddSingleton<StateProbe>();
        services.AddSingleton<HttpEndpoints>();
        services.AddSingleton<HttpGuard>();
        services.AddSingleton<ConsoleEndpoints>();
        services.AddSingleton<RegistryEndpoints>();
        services.AddSingleton<ClusterMonitor>();
        services.AddSingleton<NodeReporter>();
        services.AddSingleton(new ConnectionSlots(options.ConnectionsMax));
        services.AddSingleton(FileDescriptors.OfThisProcess());
        services.AddSingleton(provider => new ClientTls(options, time, provider.GetRequiredService<ILogger<NodeCertificates>>()));
        services.AddSingleton(new WindowLimits { EntryBytesMax = options.FrameBytesMax });
        services.AddSingleton(provider => new FrameIdleMonitor(provider.GetRequiredService<TimeProvider>(), options.FrameIdleMax));
        string keyCache = Path.Combine(NamespaceKey.Directory(options.DataDirectory, options.InstanceKey), "issuer-keys");
        Func<ILoggerFactory, JwtValidator?> tokens = TokenKeys.Prepare(options.Tokens, time, keyCache);
        services.AddSingleton(provider => new Lazy<SecurityContext>(() =>
        {
            ClusterNodeHandle cluster = provider.GetRequiredService<ClusterNodeHandle>();
            ILoggerFactory loggers = provider.GetRequiredService<ILoggerFactory>();
            return SecurityContext.Of(
                () => cluster.Part!.View.State, options.RecoversAccess, tokens(loggers), loggers, time, options.ClientMemoryBytes,
                options.ClientCertificates?.Rules);
        }));
        services.AddSingleton(provider => new Lazy<HttpLogin>(() => ForHttp(provider, options, time)));
        services.AddSingleton(provider =>
            new Lazy<BrokerServices>(() => new BrokerServices(provider.GetRequiredService<ClusterNodeHandle>().Part!, options, time)));
        services.AddSingleton(provider => new Lazy<ConnectionServices>(() => ForNative(provider)));
        services.AddSingleton(provider => new Lazy<KafkaConnectionServices>(() => ForKafka(provider)));
        services.AddSingleton<ClientProtocols>();
        services.AddSingleton<ClientConnectionHandler>();
    }

    private static HttpLogin ForHttp(IServiceProvider provider, NodeOptions options, TimeProvider time)
    {
        SecurityContext security = provider.GetRequiredService<Lazy<SecurityContext>>().Value;
        ClusterNodeHandle cluster = provider.GetRequiredService<ClusterNodeHandle>();
        ClusterProtector protector = new(() => cluster.Part!.View.State.PeerAuthentication?.Accepted ?? []);
        return new HttpLogin(security, time)
        {
            SignIn = options.ConsoleSignIn is { } client ? new ConsoleSignIn(client, security, protector, time) : null,
        };
    }

    private static ConnectionServices ForNative(IServiceProvider provider)
    {
        NodeOptions options = provider.GetRequiredService<NodeOptions>();
        BrokerServices services = provider.GetRequiredService<Lazy<BrokerServices>>().Value;
        ClusterNode node = provider.GetRequiredService<ClusterNodeHandle>().Part!;
        SecurityContext security = provider.GetRequiredService<Lazy<SecurityContext>>().Value;
        return new ConnectionServices(
            new AuthorizingDispatcher(CommandSet.Create(node, services, security), security),
            provider.GetRequiredService<WindowLimits>(),
            options.FrameBytesMax,
            provider.GetRequiredService<ConnectionProbe>(),
            provider.GetRequiredService<TimeProvider>(),
            services.Log.Produce.WaitForCapacityAsync)
        {
            MessageSizes = services.MessageSizes,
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
            BatchBytesMax = options.BatchBytesMax,
            FirstRebalanceDelay = options.FirstRebalanceDelay,
            ConsumerHeartbeatInterval = options.ConsumerHeartbeatInterval,
            TransactionTimeoutMax = options.TransactionTimeoutMax,
            RequiresTls = options.ClientTls is not null && !options.ClientTlsTakesPlain,
            Directory = Path.GetFullPath(store.Directory),
            Advertised = provider.GetRequiredService<ClusterNodeHandle>().Part!.Advertised,
        };
        BrokerServices services = provider.GetRequiredService<Lazy<BrokerServices>>().Value;
        ClusterNode node = provider.GetRequiredService<ClusterNodeHandle>().Part!;
        ControlledShutdown shutdown = new(node.View, node.HandOverAsync, time);
        return new KafkaConnectionServices(
            KafkaRequests.Create(node, services, kafka, provider.GetRequiredService<Lazy<SecurityContext>>().Value, shutdown, time),
            shutdown,
            new StalledOffsets(node.View, node.Data),
            provider.GetRequiredService<ConnectionProbe>(),
            time,
            services.Log.Produce.WaitForCapacityAsync,
            provider.GetRequiredService<ILoggerFactory>().CreateLogger<KafkaConnection>())
        {
            DisabledWorkarounds = options.DisabledWorkarounds,
        };
    }
}
