using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Frontends.Kafka.Connections;
using Walrus.Broker.Network;
using Walrus.Broker.Node;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster.Metadata;
using Walrus.Security;
using Walrus.Storage;

namespace Walrus.Broker.Hosting;

/// <summary>
/// Starts and stops a node: binds the listeners, opens the store and joins the cluster. The web host is built empty, so that
/// <c>appsettings.json</c> and <c>ASPNETCORE_*</c> variables cannot affect it.
/// </summary>
internal sealed partial class NodeHost : IAsyncDisposable
{
    /// <summary>Maximum buffered response bytes per HTTP connection.</summary>
    public const int ConnectionWriteBytesMax = 512 * 1024;

    /// <summary>
    /// TCP keep-alive idle time for client connections. Shorter than the four-minute idle timeout of some load balancers.
    /// </summary>
    public static readonly TimeSpan ConnectionProbeAfter = TimeSpan.FromMinutes(2);

    /// <summary>Timeout for draining requests in flight at shutdown.</summary>
    public static readonly TimeSpan ShutdownDrainMax = TimeSpan.FromSeconds(14);

    /// <summary>Timeout for closing the store. Keeps the whole shutdown within the usual 30 s grace period.</summary>
    public static readonly TimeSpan ShutdownCloseMax = TimeSpan.FromSeconds(10);

    /// <summary>How long a standalone broker keeps running after a fatal error, so that health probes can read the cause.</summary>
    private static readonly TimeSpan FailureShownFor = TimeSpan.FromSeconds(2);

    /// <summary>Timeout for draining requests and transferring leadership after a storage failure.</summary>
    private static readonly TimeSpan FailedDrainMax = TimeSpan.FromSeconds(1);

    private readonly WebApplication _app;
    private readonly NodeStore _store;
    private readonly ClusterNodeHandle _cluster;
    private readonly ILogger _log;
    private readonly Listeners _listeners;
    private NodeLinks? _links;
    private SighupHandler? _hangUp;
    private Task<bool> _ended = Task.FromResult(true);
    private Task _watching = Task.CompletedTask;
    private bool _isStopped;

    private NodeHost(WebApplication app, Listeners listeners)
    {
        _app = app;
        _listeners = listeners;
        _store = app.Services.GetRequiredService<NodeStore>();
        _cluster = app.Services.GetRequiredService<ClusterNodeHandle>();
        _log = app.Services.GetRequiredService<ILogger<NodeHost>>();
    }

    /// <summary>The bound client endpoint.</summary>
    public IPEndPoint Client => _listeners.Client;

    public IPEndPoint? Kafka => _listeners.Kafka;

    /// <summary>The bound addresses of <see cref="NodeOptions.Listeners"/>, in the same order.</summary>
    public IReadOnlyList<IPEndPoint> Named => _listeners.Named;

    public IPEndPoint? Http => _listeners.Http;

    /// <summary>The bound peer endpoint.</summary>
    public IPEndPoint Raft => _links!.EndPoint;

    public IServiceProvider Services => _app.Services;

    /// <summary>The fatal error that stopped this node, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// Starts a node and returns when it is ready. Releases all resources on failure. Tests use <paramref name="openEngine"/> to inject
    /// disk faults.
    /// </summary>
    /// <exception cref="IOException">A listener or the store cannot be opened; see <see cref="StartFailure"/>.</exception>
    /// <exception cref="NodeStartException">The configuration is unusable, or the cluster rejects this node.</exception>
    /// <exception cref="OperationCanceledException">The node was stopped before it became ready.</exception>
    public static async Task<NodeHost> StartAsync(
        NodeOptions options, TimeProvider time, CancellationToken cancellationToken, OpenEngine? openEngine = null)
    {
        CertificateStores.Initialize();
        Listeners listeners = await Listeners.ResolveAsync(options, cancellationToken);
        WebApplication app = Build(options, openEngine ?? LogEngine.OpenAsync, time, listeners);
        NodeHost host = new(app, listeners);
        try
        {
            host._hangUp = options.HandlesSignals
                ? new SighupHandler(options.StopsAtHangUp, app.Lifetime.StopApplication, host.Reread)
                : null;
            await host.StartAsync(options, cancellationToken);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reopens the log file and reloads the certificates. On failure, logs a warning and keeps the previous ones.</summary>
    public void Reread()
    {
        try
        {
            foreach (FileLoggerProvider file in _app.Services.GetServices<ILoggerProvider>().OfType<FileLoggerProvider>())
            {
                file.Reopen();
            }

            _links?.RereadCertificates();
            _app.Services.GetRequiredService<ClientTls>().Reread();
            Log.Reread(_log);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or NodeStartException)
        {
            Log.NotReread(_log, problem.Message);
        }
        catch (ObjectDisposedException)
        {
            // The node has just stopped.
        }
    }

    /// <summary>Completes when a signal or the application requests shutdown.</summary>
    public async Task WaitForStopRequestAsync()
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration stopping =
            _app.Lifetime.ApplicationStopping.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetResult(), asked);
        await asked.Task;
    }

    /// <summary>
    /// Shuts down gracefully: redirects Kafka clients, drains in-flight requests, transfers leadership, disconnects from peers and closes
    /// the store. Each wait has a timeout. After a storage failure the drain is shorter and leadership is left to failover. Returns false
    /// if the node had failed or the store did not close cleanly; the next start then runs recovery.
    /// </summary>
    public Task<bool> StopAsync() => StopAsync(isDead: false);

    private async Task<bool> StopAsync(bool isDead)
    {
        if (_isStopped)
        {
            return true;
        }

        _isStopped = true;
        _app.Services.GetRequiredService<LifecycleState>().BeginStopping();
        Log.Stopping(_log);
        TimeSpan drainMax = isDead ? TimeSpan.Zero
            : _store.Engine is { State: EngineState.Failed } ? FailedDrainMax
            : ShutdownDrainMax;
        using CancellationTokenSource drain = new(drainMax);
        if (drainMax == ShutdownDrainMax
            && _cluster.Failure is null
            && _app.Services.GetRequiredService<Lazy<KafkaConnectionServices>>() is { IsValueCreated: true } kafka)
        {
            await kafka.Value.ControlledShutdown.RunAsync();
        }

        using CancellationTokenSource drained = new();
        Task waits = _cluster.EndWaitsAsync(drained.Token);
        try
        {
            await _app.StopAsync(drain.Token);
        }
        catch (OperationCanceledException)
        {
            Log.DrainTookTooLong(_log, drainMax);
        }

        await drained.CancelAsync();
        await waits;
        await _watching;

        // Transfer leadership last: while requests drain, the other nodes would assign segments back to this node.
        await (isDead ? Task.CompletedTask : _cluster.HandOverAsync());
        await _cluster.LeaveAsync();
        bool wasAsked = await _ended;
        if (_links is not null)
        {
            await _links.DisposeAsync();
        }

        return await _store.CloseAsync(ShutdownCloseMax) && wasAsked;
    }

    /// <summary>Stops the node if necessary, and releases its resources.</summary>
    public ValueTask DisposeAsync() => DisposeAsync(isDead: false);

    /// <summary>With <paramref name="isDead"/>, simulates a crash: requests are not drained and leadership is not transferred.</summary>
    public async ValueTask DisposeAsync(bool isDead)
    {
        await StopAsync(isDead);
        _hangUp?.Dispose();
        await _app.DisposeAsync();
    }

    private static WebApplication Build(NodeOptions options, OpenEngine openEngine, TimeProvider time, Listeners listeners)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "walrus" });
        builder.Logging.AddNodeLogging(options, OpenLogFile(options.LogFile));
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = ShutdownDrainMax);
        builder.Services.Configure<ConsoleLifetimeOptions>(lifetime => lifetime.SuppressStatusMessages = true);
        if (!options.HandlesSignals)
        {
            builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        }

        builder.Services.AddNode(options, openEngine, time);
        builder.WebHost.UseKestrelCore();
        builder.WebHost.UseSockets(static sockets =>
        {
            sockets.MaxReadBufferSize = ClientTransport.ConnectionReadBytesMax;
            sockets.MaxWriteBufferSize = ConnectionWriteBytesMax;
            sockets.CreateBoundListenSocket = Listen;
        });
        builder.Services.AddSingleton<IConnectionListenerFactory, ClientTransport>();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestHeadersTotalSize = 4 * FrameLimits.LoginBytesMax; // An oversized token gets its own error.
            listeners.Configure(kestrel);
        });
        WebApplication app = builder.Build();
        HttpEndpoints endpoints = app.Services.GetRequiredService<HttpEndpoints>();
        app.Run(endpoints.HandleAsync);
        return app;
    }

    /// <summary>
    /// Enables TCP keep-alive, which accepted sockets inherit. Otherwise half-open connections would occupy connection slots forever.
    /// </summary>
    private static Socket Listen(EndPoint endPoint)
    {
        Socket listener = SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        listener.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)ConnectionProbeAfter.TotalSeconds);
        return listener;
    }

    private static FileStream? OpenLogFile(string? path)
    {
        if (path is null)
        {
            return null;
        }

        try
        {
            return FileLoggerProvider.Open(path);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new NodeStartException($"--log-file: cannot open '{path}': {problem.Message}", problem);
        }
    }

    private async Task StartAsync(NodeOptions options, CancellationToken cancellationToken)
    {
        foreach (string warning in options.Warnings)
        {
            Log.OptionIgnored(_log, warning);
        }

        Log.Starting(_log, NodeVersion.Text, options.NodeId.Value, options.Fsync.ToString());
        _app.Services.GetRequiredService<TelemetryPipeline>();
        _app.Services.GetRequiredService<NodeProbe>();
        _ = _app.Services.GetRequiredService<StateProbe>();
        _ = _app.Services.GetRequiredService<ReplicationProbe>();
        ConsumerProbe lags = _app.Services.GetRequiredService<ConsumerProbe>();
        BacklogProbe backlogs = _app.Services.GetRequiredService<BacklogProbe>();
        _app.Services.GetRequiredService<PrometheusExporter>().Prepare = () => Task.WhenAll(lags.RefreshAsync(), backlogs.RefreshAsync());
        NameResolvingLoggerFactory logging = new(_app.Services.GetRequiredService<ILoggerFactory>());
        TimeProvider time = _app.Services.GetRequiredService<CoalescingTimeProvider>();
        ClientTls clients = _app.Services.GetRequiredService<ClientTls>();
        _links = await NodeLinks.BindAsync(options, time, logging, cancellationToken);
        _app.Services.GetRequiredService<LifecycleState>().FindCertificates = () => _links.Expiries.Union(clients.Expiries);
        await _app.StartAsync(cancellationToken);

        // Joining waits indefinitely for a quorum, so a shutdown signal must cancel it.
        using CancellationTokenSource stop =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _app.Lifetime.ApplicationStopping);
        LogEngine engine = await _store.OpenAsync(stop.Token);

        // The node does not wait for the issuer's keys, because passwords and replication must work without them.
        IssuerKeys? issuerKeys = _app.Services.GetRequiredService<Lazy<SecurityContext>>().Value.Tokens?.Keys as IssuerKeys;
        _ = issuerKeys?.KeepFreshAsync(_app.Lifetime.ApplicationStopping);
        Advertisement advertised = Advertisement.Of(
            options, _links.EndPoint.Port, Client.Port, Named.Select(static listener => listener.Port), Dns.GetHostName());
        await _cluster.EnterAsync(new NodeDependencies(engine, _store.Directory, _links, advertised, options, time, logging), stop.Token);
        // Create the Kafka services now, because another node may relay a request before any client connects.
        _ = _app.Services.GetRequiredService<Lazy<KafkaConnectionServices>>().Value;
        _ended = EndAsync(_cluster.Part!);
        _watching = _app.Services.GetRequiredService<NodeReporter>().RunAsync(_app.Lifetime.ApplicationStopping);
        OpenLetterWatch letters = _app.Services.GetRequiredService<Lazy<BrokerServices>>().Value.Queues.LetterWatch;
        _watching = Task.WhenAll(_watching, letters.RunAsync(_app.Lifetime.ApplicationStopping));
        if (Http is not null && options.Console != ConsoleMode.Off)
        {
            ClusterMonitor monitor = _app.Services.GetRequiredService<ClusterMonitor>();
            _watching = Task.WhenAll(_watching, monitor.RunAsync(_app.Lifetime.ApplicationStopping));
        }

        Log.Ready(_log, Client, Raft, Http?.ToString() ?? "no address (--no-http)");
        foreach ((NamedListener listener, IPEndPoint bound) in options.Listeners.Zip(Named))
        {
            NodeAddress address = advertised.OwnAddress(bound);
            Log.Listening(_log, listener.Name, bound, address);
        }

        if (_cluster.Part!.View.State.Access.Mode == AccessMode.Open
            && Named.Prepend(Client).Append(Raft).FirstOrDefault(static bound => !IPAddress.IsLoopback(bound.Address)) is { } exposed)
        {
            Log.Open(_log, exposed);
        }
    }

    /// <summary>
    /// Stops the process after a fatal node failure, so that peers take over and a supervisor can restart it. Returns true for a normal
    /// stop.
    /// </summary>
    private async Task<bool> EndAsync(ClusterNode runtime)
    {
        if (await runtime.Ended is not { } cause)
        {
            return true;
        }

        Failure = cause.Message;
        Log.Ended(_log, cause.Message);
        if (runtime.IsAlone)
        {
            await Task.Delay(FailureShownFor, CancellationToken.None); // Gives monitoring time to read the cause from /readyz.
        }

        _app.Lifetime.StopApplication();
        return false;
    }

    private static partial class Log
    {
        [LoggerMessage(1005, LogLevel.Critical, "This node is stopping because of a fatal error: {Cause}")]
        public static partial void Ended(ILogger logger, string cause);

        [LoggerMessage(1000, LogLevel.Information, "walrus {Version}, node {NodeId}, fsync {Fsync}")]
        public static partial void Starting(ILogger logger, string version, long nodeId, string fsync);

        [LoggerMessage(1001, LogLevel.Information, "Ready: clients at {Client}, nodes at {Raft}, health and metrics at {Http}")]
        public static partial void Ready(ILogger logger, IPEndPoint client, IPEndPoint raft, string http);

        [LoggerMessage(1334, LogLevel.Information, "Listener {Name} is bound to {Bound} and advertised as {Advertised}")]
        public static partial void Listening(ILogger logger, string name, IPEndPoint bound, NodeAddress advertised);

        [LoggerMessage(
            1008,
            LogLevel.Warning,
            "Authentication is off: every client that reaches {Client} may read, write and delete. Create users, then require "
                + "authentication with: walrus-cli access required")]
        public static partial void Open(ILogger logger, IPEndPoint client);

        [LoggerMessage(1006, LogLevel.Information, "SIGHUP: reopened the log file and reloaded the certificates")]
        public static partial void Reread(ILogger logger);

        [LoggerMessage(1007, LogLevel.Warning, "SIGHUP: the reload failed, so the previous files stay in use: {Problem}")]
        public static partial void NotReread(ILogger logger, string problem);

        [LoggerMessage(1002, LogLevel.Warning, "{Problem}")]
        public static partial void OptionIgnored(ILogger logger, string problem);

        [LoggerMessage(1003, LogLevel.Information, "Stopping: no new requests; finishing those in flight")]
        public static partial void Stopping(ILogger logger);

        [LoggerMessage(1004, LogLevel.Warning, "Connections did not drain within {Max} and were aborted")]
        public static partial void DrainTookTooLong(ILogger logger, TimeSpan max);
    }
}
