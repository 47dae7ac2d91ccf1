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
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Security;
using Walrus.Storage;

namespace Walrus.Broker.Hosting;

/// <summary>
/// A node from start to stop: binds the listeners, opens the store, enters its cluster, serves; on stop finishes what is in flight, hands over what it leads,
/// leaves, and closes the store. The web host is built empty, so no settings file and no <c>ASPNETCORE_*</c> variable of some other program changes it.
/// </summary>
internal sealed partial class NodeHost : IAsyncDisposable
{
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

    /// <summary>Where clients connect: the port that was really bound.</summary>
    public IPEndPoint Client => _listeners.Client;

    /// <summary>One more port for clients; null when there is none.</summary>
    public IPEndPoint? Kafka => _listeners.Kafka;

    /// <summary>The bound addresses of <see cref="NodeOptions.Listeners"/>, in the same order.</summary>
    public IReadOnlyList<IPEndPoint> Named => _listeners.Named;

    /// <summary>Where health and metrics are; null when turned off.</summary>
    public IPEndPoint? Http => _listeners.Http;

    /// <summary>Where other nodes connect: the port that was really bound.</summary>
    public IPEndPoint Raft => _links!.EndPoint;

    /// <summary>The parts, for tests.</summary>
    public IServiceProvider Services => _app.Services;

    /// <summary>
    /// Starts a node; it serves when this returns. Everything is released again when it throws.
    /// <paramref name="openEngine"/> is for tests whose disk fails.
    /// </summary>
    /// <exception cref="IOException">A listener or the store cannot be opened; see <see cref="StartFailure"/>.</exception>
    /// <exception cref="NodeStartException">A host name, the log file or the port for nodes is unusable, or the cluster does not take this node.</exception>
    /// <exception cref="OperationCanceledException">It was asked to stop before it served.</exception>
    public static async Task<NodeHost> StartAsync(
        NodeOptions options, TimeProvider time, CancellationToken cancellationToken, OpenEngine? openEngine = null)
    {
        Listeners listeners = await Listeners.ResolveAsync(options, cancellationToken);
        WebApplication app = Build(options, openEngine ?? LogEngine.OpenAsync, time, listeners);
        NodeHost host = new(app, listeners);
        try
        {
            host._hangUp = options.HandlesSignals ? new SighupHandler(options.StopsAtHangUp, app.Lifetime.StopApplication, host.Reread) : null;
            await host.StartAsync(options, cancellationToken);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Goes on with a new log file and with new certificates, where others have moved or written them. What cannot be read stays as it was, with a warning.
    /// </summary>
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

    /// <summary>Completes when a signal (SIGTERM, SIGINT, SIGQUIT, and SIGHUP from a terminal) or the code asks the node to stop.</summary>
    public async Task WaitForStopRequestAsync()
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration stopping =
            _app.Lifetime.ApplicationStopping.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetResult(), asked);
        await asked.Task;
    }

    /// <summary>
    /// Sends Kafka's clients to other nodes, stops accepting, lets requests in flight end (<see cref="Limits.ShutdownDrainMax"/>), hands over what the node
    /// leads (<see cref="Limits.HandOverMax"/>), leaves the cluster, then flushes and closes the store (<see cref="Limits.ShutdownCloseMax"/>). False when the
    /// store could not be closed properly (the next start recovers it), or when the node had to stop by itself. With a store that has failed nothing is handed
    /// over, and requests have <see cref="Limits.FailedDrainMax"/>: others take what the node led as soon as it is gone.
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
        TimeSpan drainMax = isDead ? TimeSpan.Zero : _store.Engine is { State: EngineState.Failed } ? Limits.FailedDrainMax : Limits.ShutdownDrainMax;
        using CancellationTokenSource drain = new(drainMax);
        if (drainMax == Limits.ShutdownDrainMax && _cluster.Failure is null && _app.Services.GetRequiredService<Lazy<KafkaConnectionServices>>() is { IsValueCreated: true } kafka)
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

        // Last, because requests may take their time: as long as the node answers, the others give it its share of segments back.
        await (isDead ? Task.CompletedTask : _cluster.HandOverAsync());
        await _cluster.LeaveAsync();
        bool wasAsked = await _ended;
        if (_links is not null)
        {
            await _links.DisposeAsync();
        }

        return await _store.CloseAsync(Limits.ShutdownCloseMax) && wasAsked;
    }

    /// <summary>Stops, if that has not happened, and releases everything.</summary>
    public ValueTask DisposeAsync() => DisposeAsync(isDead: false);

    /// <summary>As the other one. A node that is dead has lost its disk and the way to all others: it finishes nothing, and hands nothing over.</summary>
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
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Limits.ShutdownDrainMax);
        builder.Services.Configure<ConsoleLifetimeOptions>(lifetime => lifetime.SuppressStatusMessages = true);
        if (!options.HandlesSignals)
        {
            builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        }

        builder.Services.AddNode(options, openEngine, time);
        builder.WebHost.UseKestrelCore();
        builder.WebHost.UseSockets(sockets =>
        {
            sockets.MaxReadBufferSize = Limits.ConnectionReadBytesMax;
            sockets.MaxWriteBufferSize = Limits.ConnectionWriteBytesMax;
            sockets.CreateBoundListenSocket = Listen;
        });
        builder.Services.AddSingleton<IConnectionListenerFactory, ClientTransport>();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            listeners.Configure(kestrel);
        });
        WebApplication app = builder.Build();
        HttpEndpoints endpoints = app.Services.GetRequiredService<HttpEndpoints>();
        app.Run(endpoints.HandleAsync);
        return app;
    }

    /// <summary>
    /// Connections inherit what is set here: one whose client is gone without a goodbye would keep its place among <c>--max-connections</c> for ever.
    /// </summary>
    private static Socket Listen(EndPoint endPoint)
    {
        Socket listener = SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint);
        listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        listener.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)Limits.ConnectionProbeAfter.TotalSeconds);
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
        _app.Services.GetRequiredService<PrometheusExporter>().Prepare = _app.Services.GetRequiredService<ConsumerProbe>().RefreshAsync;
        NameResolvingLoggerFactory logging = new(_app.Services.GetRequiredService<ILoggerFactory>());
        TimeProvider time = _app.Services.GetRequiredService<CoalescingTimeProvider>();
        ClientTls clients = _app.Services.GetRequiredService<ClientTls>();
        _links = await NodeLinks.BindAsync(options, time, logging, cancellationToken);
        _app.Services.GetRequiredService<LifecycleState>().CertificateExpires = () => new[] { _links.CertificateExpires, clients.Expires }.Min();
        await _app.StartAsync(cancellationToken);

        // Entering may take as long as the others are away, so a signal must end it.
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _app.Lifetime.ApplicationStopping);
        LogEngine engine = await _store.OpenAsync(stop.Token);
        Advertisement advertised = Advertisement.Of(
            options, _links.EndPoint.Port, Client.Port, Named.Select(static listener => listener.Port), Dns.GetHostName());
        await _cluster.EnterAsync(new NodeDependencies(engine, _store.Directory, _links, advertised, options, time, logging), stop.Token);
        _ = _app.Services.GetRequiredService<Lazy<KafkaConnectionServices>>().Value; // Other nodes may send requests here before a client does.
        _ended = EndAsync(_cluster.Part!);
        if (Http is not null && options.Console != ConsoleMode.Off)
        {
            _watching = _app.Services.GetRequiredService<ClusterMonitor>().RunAsync(_app.Lifetime.ApplicationStopping);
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

    /// <summary>A node that cannot take part any more stops: others take over, and a supervisor starts it again. True when it was merely stopped.</summary>
    private async Task<bool> EndAsync(ClusterNode part)
    {
        if (await part.Ended is not { } cause)
        {
            return true;
        }

        Log.Ended(_log, cause.Message);
        if (part.IsAlone)
        {
            await Task.Delay(Limits.FailureShownFor, CancellationToken.None); // No supervisor has asked it to stop, and /readyz says why it goes.
        }

        _app.Lifetime.StopApplication();
        return false;
    }

    private static partial class Log
    {
        [LoggerMessage(1005, LogLevel.Critical, "This node stops, because it cannot take part in the cluster any more: {Cause}")]
        public static partial void Ended(ILogger logger, string cause);

        [LoggerMessage(1000, LogLevel.Information, "walrus {Version}, node {NodeId}, fsync {Fsync}")]
        public static partial void Starting(ILogger logger, string version, long nodeId, string fsync);

        [LoggerMessage(1001, LogLevel.Information, "Ready: clients at {Client}, nodes at {Raft}, health and metrics at {Http}")]
        public static partial void Ready(ILogger logger, IPEndPoint client, IPEndPoint raft, string http);

        [LoggerMessage(1334, LogLevel.Information, "Listener {Name} is bound to {Bound} and advertised as {Advertised}")]
        public static partial void Listening(ILogger logger, string name, IPEndPoint bound, NodeAddress advertised);

        [LoggerMessage(1008, LogLevel.Warning, "Every client that reaches {Client} may read, write and delete. Make users, and close it with: walrus-cli access required")]
        public static partial void Open(ILogger logger, IPEndPoint client);

        [LoggerMessage(1006, LogLevel.Information, "SIGHUP: the log file was opened anew, and the certificates were read again")]
        public static partial void Reread(ILogger logger);

        [LoggerMessage(1007, LogLevel.Warning, "SIGHUP: this node goes on with the files that it has: {Problem}")]
        public static partial void NotReread(ILogger logger, string problem);

        [LoggerMessage(1002, LogLevel.Warning, "{Problem}")]
        public static partial void OptionIgnored(ILogger logger, string problem);

        [LoggerMessage(1003, LogLevel.Information, "Stopping: no new requests; finishing those in flight")]
        public static partial void Stopping(ILogger logger);

        [LoggerMessage(1004, LogLevel.Warning, "Connections did not end within {Max} and were cut")]
        public static partial void DrainTookTooLong(ILogger logger, TimeSpan max);
    }
}
