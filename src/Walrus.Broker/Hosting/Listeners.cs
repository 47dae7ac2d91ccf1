using System.Net;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker.Configuration;
using Walrus.Broker.Network;
using Walrus.Peers;

namespace Walrus.Broker.Hosting;

/// <summary>The node's client and HTTP endpoints. After Kestrel has bound them, the properties return the actual ports.</summary>
internal sealed class Listeners
{
    /// <summary>Maximum connections to the health and metrics port.</summary>
    public const int HttpConnectionsMax = 2048;

    private readonly IPEndPoint _clientConfigured;
    private readonly IPEndPoint? _httpConfigured;
    private readonly IPEndPoint? _kafkaConfigured;
    private readonly IPEndPoint[] _namedConfigured;
    private readonly ConnectionSlots _httpSlots = new(HttpConnectionsMax);
    private ListenOptions? _client;
    private ListenOptions? _http;
    private ListenOptions? _kafka;
    private ListenOptions[] _named = [];

    private Listeners(IPEndPoint client, IPEndPoint? http, int? kafkaPort, IPEndPoint[] named)
    {
        _namedConfigured = named;
        _kafkaConfigured = kafkaPort is { } port ? new IPEndPoint(client.Address, port) : null;
        _clientConfigured = client;
        _httpConfigured = http;
    }

    public IPEndPoint Client => _client?.IPEndPoint ?? _clientConfigured;

    /// <summary>The optional second client endpoint (<c>--kafka-port</c>).</summary>
    public IPEndPoint? Kafka => _kafka?.IPEndPoint ?? _kafkaConfigured;

    /// <summary>The bound addresses of <see cref="NodeOptions.Listeners"/>, in the same order.</summary>
    public IReadOnlyList<IPEndPoint> Named => [.. _named.Select(static listener => listener.IPEndPoint!)];

    public IPEndPoint? Http => _http?.IPEndPoint ?? _httpConfigured;

    /// <summary>Resolves the configured host names.</summary>
    /// <exception cref="NodeStartException">A name does not resolve.</exception>
    public static async Task<Listeners> ResolveAsync(NodeOptions options, CancellationToken cancellationToken) => new(
        await ListenEndPoint.ResolveAsync(options.Client, "--client-host", cancellationToken),
        options.Http is { } http ? await ListenEndPoint.ResolveAsync(http, "--http-host", cancellationToken) : null,
        options.KafkaPort,
        await Task.WhenAll(
            options.Listeners.Select(listener => ListenEndPoint.ResolveAsync(listener.Bind, "--listener", cancellationToken))));

    /// <summary>Registers the endpoints and their connection handlers with Kestrel.</summary>
    public void Configure(KestrelServerOptions kestrel)
    {
        _client = ListenForClients(kestrel, _clientConfigured);
        _kafka = _kafkaConfigured is null ? null : ListenForClients(kestrel, _kafkaConfigured);
        _named = [.. _namedConfigured.Select(endPoint => ListenForClients(kestrel, endPoint))];
        if (_httpConfigured is not null)
        {
            kestrel.Listen(_httpConfigured, listen =>
            {
                _http = listen;
                listen.Protocols = HttpProtocols.Http1;
                ClientTls tls = kestrel.ApplicationServices.GetRequiredService<ClientTls>();
                TimeProvider time = kestrel.ApplicationServices.GetRequiredService<TimeProvider>();
                listen.Use(serve =>
                    connection => ServeAsync(tls.IsOn ? secured => ServeSecuredAsync(serve, secured, tls, time) : serve, connection));
            });
        }
    }

    private static ListenOptions ListenForClients(KestrelServerOptions kestrel, IPEndPoint endPoint)
    {
        ListenOptions? options = null;
        kestrel.Listen(new ClientEndPoint(endPoint), listen => (options = listen).UseConnectionHandler<ClientConnectionHandler>());
        return options!;
    }

    /// <summary>Serves an HTTP connection with or without TLS, whichever its client begins with.</summary>
    private static async Task ServeSecuredAsync(ConnectionDelegate serve, ConnectionContext connection, ClientTls tls, TimeProvider time)
    {
        ProtocolDetector first = new(connection.Transport.Input, time);
        ClientProtocol protocol;
        await using (ITimer timeout = time.CreateTimer(
            static state => ((ProtocolDetector)state!).CloseIdle(), first, NodeOptions.FrameIdleDefault, Timeout.InfiniteTimeSpan))
        {
            protocol = await first.DetectAsync();
        }

        if (protocol != ClientProtocol.Tls)
        {
            await serve(connection);
            return;
        }

        try
        {
            await using SecuredTransport secured = await tls.AcceptAsync(connection, connection.ConnectionClosed);
            connection.Transport = secured.Pipes;
            connection.Features.Set<ITlsConnectionFeature>(new TlsConnectionFeature { ClientCertificate = secured.Certificate });
            await serve(connection);
        }
        catch (Exception broken) when (broken is AuthenticationException or IOException or OperationCanceledException)
        {
            // The TLS handshake or the connection failed, which the client also observes.
        }
    }

    /// <summary>Serves an HTTP connection, or closes it at once when there are too many.</summary>
    private async Task ServeAsync(ConnectionDelegate serve, ConnectionContext connection)
    {
        if (!_httpSlots.TryTake())
        {
            return;
        }

        try
        {
            await serve(connection);
        }
        finally
        {
            _httpSlots.Return();
        }
    }
}
