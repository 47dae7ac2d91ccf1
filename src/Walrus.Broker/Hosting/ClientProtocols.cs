using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Frontends.Kafka.Connections;
using Walrus.Broker.Frontends.Native.Connections;
using Walrus.Broker.Network;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Telemetry;
using Walrus.Peers;
using Walrus.Protocol;

namespace Walrus.Broker.Hosting;

/// <summary>Terminates TLS, detects a client's protocol and passes the connection to the native or the Kafka front end.</summary>
internal sealed partial class ClientProtocols(
    ClusterNodeHandle cluster,
    Lazy<ConnectionServices> services,
    Lazy<KafkaConnectionServices> kafka,
    Lazy<SecurityContext> access,
    NodeOptions options,
    FrameIdleMonitor idleWatch,
    ConnectionProbe probe,
    ClientTls tls,
    TimeProvider time,
    ILogger<ClientConnectionHandler> log)
{
    /// <summary>Serves an admitted connection until it ends.</summary>
    public async Task ServeAsync(ConnectionContext connection)
    {
        CancellationToken stopping =
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        SocketConnection? bare = cluster.Entered.IsCompleted ? connection as SocketConnection : null;
        if (bare is null)
        {
            _ = connection.Transport; // Starts the pipes, which detect a disconnect during the wait below.
        }

        using (CancellationTokenSource gone = CancellationTokenSource.CreateLinkedTokenSource(stopping, connection.ConnectionClosed))
        {
            // During recovery or leader election, the client simply waits for its first response.
            await cluster.Entered.WaitAsync(gone.Token);
        }

        probe.Opened();
        try
        {
            bool isBare = bare is not null && await ProtocolDetector.PeekAsync(bare.Stream, stopping) == ClientProtocol.Kafka;
            ClientProtocol protocol = isBare ? ClientProtocol.Kafka : await ListenAsync(connection.Transport, stopping);
            await using SecuredTransport secured = protocol == ClientProtocol.Tls && tls.IsOn
                ? await tls.AcceptAsync(connection, stopping)
                : default;
            ClientSession session = ClientSession.Of(connection, secured.Stream is not null);
            if (secured.Stream is not null)
            {
                protocol = await ListenAsync(secured.Pipes, stopping);
                if (secured.Certificate is { } certificate)
                {
                    access.Value.Authenticator.LogIn(session, certificate, options.ClientCertificates?.Rules);
                }
            }
            else if (tls.IsRequired && protocol is ClientProtocol.Text or ClientProtocol.Kafka)
            {
                await RejectPlainAsync(connection, protocol);
                return;
            }

            switch (protocol)
            {
                case ClientProtocol.Text:
                    ClientConnection client =
                        new(PipesOf(connection, secured), services.Value, session, connection.ConnectionClosed, TcpQuickAck.Of(connection));
                    await WatchAsync(client.IdleTarget, client.RunAsync, client.Stop, stopping);
                    break;
                case ClientProtocol.Kafka when !options.SpeaksKafka:
                    Log.KafkaIsOff(log);
                    break;
                case ClientProtocol.Kafka when cluster.Part!.View.State.Level == FormatLevel.First:
                    Log.LevelTooLow(log);
                    break;
                case ClientProtocol.Kafka:
                    await ServeKafkaAsync(connection, isBare ? null : PipesOf(connection, secured), session, stopping);
                    break;
                case ClientProtocol.Tls:
                    Log.SpeaksTls(log);
                    break;
            }
        }
        finally
        {
            probe.Closed();
        }
    }

    private static IDuplexPipe PipesOf(ConnectionContext connection, in SecuredTransport secured) =>
        secured.Stream is null ? connection.Transport : secured.Pipes;

    /// <summary>Serves a Kafka client over <paramref name="pipes"/>, or directly over the socket if that is null.</summary>
    private async Task ServeKafkaAsync(ConnectionContext connection, IDuplexPipe? pipes, ClientSession session, CancellationToken stopping)
    {
        Stream? socket = pipes is null ? ((SocketConnection)connection).Stream : null;

        // The pipes report the end of input before the last requests are read. A producer with acks=0 closes right after sending them.
        CancellationToken aborted = (connection as SocketConnection)?.Aborted ?? connection.ConnectionClosed;
        KafkaConnection client = new(
            socket ?? pipes!.Input.AsStream(),
            socket ?? pipes!.Output.AsStream(),
            kafka.Value,
            ClientOrigin.Of(connection),
            session,
            aborted);
        await WatchAsync(client, client.RunAsync, client.Stop, stopping);
    }

    private async ValueTask<ClientProtocol> ListenAsync(IDuplexPipe pipes, CancellationToken stopping)
    {
        ProtocolDetector first = new(pipes.Input, time);
        ClientProtocol protocol = ClientProtocol.Unknown;
        await WatchAsync(first, async () => protocol = await first.DetectAsync(), first.CloseIdle, stopping);
        return protocol;
    }

    /// <summary>
    /// Runs a connection's loop. Closes the connection if it stalls in the middle of a frame, and stops the loop at shutdown.
    /// </summary>
    private async Task WatchAsync(IFrameIdleTarget target, Func<Task> run, Action stop, CancellationToken stopping)
    {
        idleWatch.Add(target);
        try
        {
            await using CancellationTokenRegistration registration = stopping.UnsafeRegister(static state => ((Action)state!)(), stop);
            await run();
        }
        finally
        {
            idleWatch.Remove(target);
        }
    }

    private async Task RejectPlainAsync(ConnectionContext connection, ClientProtocol protocol)
    {
        Log.Plain(log);
        if (protocol == ClientProtocol.Text)
        {
            ResponseWriter.WriteError(connection.Transport.Output, AccessErrors.TakesTlsOnly);
            await connection.Transport.Output.FlushAsync(connection.ConnectionClosed);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1103, LogLevel.Warning, "Rejected a Kafka client: the Kafka protocol is disabled (--kafka)")]
        public static partial void KafkaIsOff(ILogger logger);

        [LoggerMessage(
            1104,
            LogLevel.Warning,
            "Rejected a Kafka client: the protocol needs format level 1. Upgrade all nodes, then run `walrus-cli cluster level 1`")]
        public static partial void LevelTooLow(ILogger logger);

        [LoggerMessage(1105, LogLevel.Warning, "Rejected a TLS client: this node has no server certificate (--certs-dir)")]
        public static partial void SpeaksTls(ILogger logger);

        [LoggerMessage(
            1107, LogLevel.Warning, "Rejected a plaintext client because TLS is required. Use --client-tls accept to allow both")]
        public static partial void Plain(ILogger logger);
    }
}
