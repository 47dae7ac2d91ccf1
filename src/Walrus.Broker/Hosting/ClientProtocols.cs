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
using Walrus.Cluster;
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
    /// <summary>More than a TLS handshake or any client's first requests.</summary>
    private const int EarlyBytesMax = 16 * 1024;

    /// <summary>Serves an admitted connection until it ends.</summary>
    public async Task ServeAsync(SocketConnection connection)
    {
        CancellationToken stopping =
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        if (!await WaitForClusterAsync(connection.Stream, stopping))
        {
            return;
        }

        probe.Opened();
        try
        {
            ClientProtocol protocol = await ListenAsync(connection.Stream, stopping);
            await using SecuredTransport secured = protocol == ClientProtocol.Tls && tls.IsOn
                ? await tls.AcceptAsync(connection, stopping)
                : default;
            ClientSession session = ClientSession.Of(connection, secured.IsEncrypted);
            if (secured.IsEncrypted)
            {
                protocol = await ListenAsync(connection.Stream, stopping);
                if (secured.Certificate is { } certificate)
                {
                    access.Value.Authenticator.LogIn(session, certificate);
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
                        new(connection.Transport, services.Value, session, connection.ConnectionClosed, TcpQuickAck.Of(connection));
                    await WatchAsync(client.IdleTarget, client.RunAsync, client.Stop, stopping);
                    break;
                case ClientProtocol.Kafka when !options.SpeaksKafka:
                    Log.KafkaIsOff(log);
                    break;
                case ClientProtocol.Kafka when cluster.Part!.Mismatches.Suspension is not null:
                    break; // The client tries its next bootstrap address, which leads to the real cluster.
                case ClientProtocol.Kafka:
                    await ServeKafkaAsync(connection, session, stopping);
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

    /// <summary>Returns false if the input ends. Returns true once too much of it is waiting to see its end.</summary>
    private static async Task<bool> PeekAheadAsync(ConnectionStream stream, CancellationToken cancellationToken)
    {
        while (stream.Peeked.Length < EarlyBytesMax)
        {
            if (!await stream.PeekAsync(cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>During recovery or leader election, a client simply waits for its first response. Returns false if it gives up.</summary>
    private async Task<bool> WaitForClusterAsync(ConnectionStream stream, CancellationToken stopping)
    {
        if (!cluster.Entered.IsCompleted)
        {
            using CancellationTokenSource entered = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            Task<bool> peeking = PeekAheadAsync(stream, entered.Token);
            if (await Task.WhenAny(cluster.Entered, peeking) == peeking && !await peeking)
            {
                return false;
            }

            await entered.CancelAsync();
            await peeking.Quietly();
        }

        await cluster.Entered.WaitAsync(stopping);
        return true;
    }

    private async Task ServeKafkaAsync(SocketConnection connection, ClientSession session, CancellationToken stopping)
    {
        // The end of the input must not cancel requests, because a producer with acks=0 closes right after sending them.
        KafkaConnection client = new(connection.Stream, kafka.Value, ClientOrigin.Of(connection), session, connection.Aborted);
        await WatchAsync(client, client.RunAsync, client.Stop, stopping);
    }

    private async ValueTask<ClientProtocol> ListenAsync(ConnectionStream stream, CancellationToken stopping)
    {
        StreamProtocolDetector first = new(stream, time);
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

        [LoggerMessage(1105, LogLevel.Warning, "Rejected a TLS client: this node has no server certificate (--certs-dir)")]
        public static partial void SpeaksTls(ILogger logger);

        [LoggerMessage(
            1107, LogLevel.Warning, "Rejected a plaintext client because TLS is required. Use --client-tls accept to allow both")]
        public static partial void Plain(ILogger logger);
    }
}
