using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Authentication;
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

/// <summary>
/// The socket side of both protocols for clients: Kestrel calls it for each connection, and the first bytes tell which one it is. Nothing that happens in one
/// reaches another.
/// </summary>
internal sealed partial class ClientConnectionHandler(
    ClusterNodeHandle cluster,
    Lazy<ConnectionServices> services,
    Lazy<KafkaConnectionServices> kafka,
    Lazy<SecurityContext> access,
    NodeOptions options,
    ConnectionSlots slots,
    FileDescriptors descriptors,
    FrameIdleMonitor idleWatch,
    ConnectionProbe probe,
    ClientTls tls,
    TimeProvider time,
    ILogger<ClientConnectionHandler> log)
    : ConnectionHandler
{
    /// <summary>Serves one connection; its task ends when the connection may be closed, and never fails.</summary>
    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        bool hasSlot = slots.TryTake();
        try
        {
            await (hasSlot && descriptors.HasRoomFor(connection) ? ServeAsync(connection) : RefuseAsync(connection, hasSlot));
        }
        catch (Exception gone) when (gone is OperationCanceledException or IOException or SocketException or AuthenticationException)
        {
            Log.Gone(log, connection.ConnectionId, gone.Message);
        }
        catch (Exception defect)
        {
            probe.Failed();
            Log.Failed(log, connection.ConnectionId, defect);
            connection.Abort(new ConnectionAbortedException("An unexpected exception.", defect));
        }
        finally
        {
            if (hasSlot)
            {
                slots.Return();
            }
        }
    }

    private async Task ServeAsync(ConnectionContext connection)
    {
        CancellationToken stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        SocketConnection? bare = cluster.Entered.IsCompleted ? connection as SocketConnection : null;
        if (bare is null)
        {
            _ = connection.Transport; // Its pipes tell when the client gives up waiting.
        }

        using (CancellationTokenSource gone = CancellationTokenSource.CreateLinkedTokenSource(stopping, connection.ConnectionClosed))
        {
            // Recovery may still run, or the cluster have no leader yet: the client waits for its first answer as it would on a slow network.
            await cluster.Entered.WaitAsync(gone.Token);
        }

        probe.Opened();
        try
        {
            bool isBare = bare is not null && await ProtocolDetector.PeekAsync(bare.Socket, stopping) == ClientProtocol.Kafka;
            ClientProtocol spoken = isBare ? ClientProtocol.Kafka : await ListenAsync(connection.Transport, stopping);
            await using SecuredTransport secured = spoken == ClientProtocol.Tls && tls.IsOn ? await tls.AcceptAsync(connection.Transport, stopping) : default;
            ClientSession session = ClientSession.Of(connection, secured.Stream is not null);
            if (secured.Stream is not null)
            {
                spoken = await ListenAsync(secured.Pipes, stopping);
                if (secured.Certificate is { } certificate)
                {
                    access.Value.Desk.LogIn(session, certificate, options.ClientCertificates?.Rules);
                }
            }
            else if (tls.IsRequired && spoken is ClientProtocol.Text or ClientProtocol.Kafka)
            {
                await RefusePlainAsync(connection, spoken);
                return;
            }

            switch (spoken)
            {
                case ClientProtocol.Text:
                    ClientConnection client = new(PipesOf(connection, secured), services.Value, session, connection.ConnectionClosed, TcpQuickAck.Of(connection));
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

    private static IDuplexPipe PipesOf(ConnectionContext connection, in SecuredTransport secured) => secured.Stream is null ? connection.Transport : secured.Pipes;

    /// <summary>Serves a client that speaks Kafka, over its socket or, with TLS, over pipes.</summary>
    private async Task ServeKafkaAsync(ConnectionContext connection, IDuplexPipe? pipes, ClientSession session, CancellationToken stopping)
    {
        Stream? socket = pipes is null ? ((SocketConnection)connection).Stream : null;
        KafkaConnection speaker = new(
            socket ?? pipes!.Input.AsStream(), socket ?? pipes!.Output.AsStream(), kafka.Value, ClientOrigin.Of(connection), session, connection.ConnectionClosed);
        await WatchAsync(speaker, speaker.RunAsync, speaker.Stop, stopping);
    }

    private async ValueTask<ClientProtocol> ListenAsync(IDuplexPipe pipes, CancellationToken stopping)
    {
        ProtocolDetector first = new(pipes.Input, time);
        ClientProtocol spoken = ClientProtocol.Unknown;
        await WatchAsync(first, async () => spoken = await first.TellAsync(), first.CloseIdle, stopping);
        return spoken;
    }

    /// <summary>Runs something that ends early when it stands still, or when the node stops.</summary>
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

    private async Task RefusePlainAsync(ConnectionContext connection, ClientProtocol spoken)
    {
        Log.Plain(log);
        if (spoken == ClientProtocol.Text)
        {
            ResponseWriter.WriteError(connection.Transport.Output, AccessErrors.TakesTlsOnly);
            await connection.Transport.Output.FlushAsync(connection.ConnectionClosed);
        }
    }

    private async Task RefuseAsync(ConnectionContext connection, bool hasSlot)
    {
        if (hasSlot)
        {
            Log.OutOfDescriptors(log, descriptors.Max, descriptors.Kept);
        }
        else
        {
            Log.Refused(log, slots.Max);
        }

        probe.Refused();
        if (descriptors.IsNearlyOut(connection))
        {
            return;
        }

        ProtocolDetector first = new(connection.Transport.Input, time);
        await using (ITimer patience = time.CreateTimer(static state => ((ProtocolDetector)state!).CloseIdle(), first, Limits.RefusedWordsMax, Timeout.InfiniteTimeSpan))
        {
            if (await first.TellAsync() is ClientProtocol.Kafka or ClientProtocol.Tls)
            {
                return; // It would take words for something else.
            }
        }

        ResponseWriter.WriteError(connection.Transport.Output, ErrorTexts.TooManyConnections);
        await connection.Transport.Output.FlushAsync(connection.ConnectionClosed);
    }

    private static partial class Log
    {
        [LoggerMessage(1103, LogLevel.Warning, "A client speaks the Kafka protocol, which is turned off here (--kafka)")]
        public static partial void KafkaIsOff(ILogger logger);

        [LoggerMessage(1104, LogLevel.Warning, "A client speaks the Kafka protocol, which needs level 1 of the cluster: when all nodes run this version, say walrus-cli cluster level 1")]
        public static partial void LevelTooLow(ILogger logger);

        [LoggerMessage(1105, LogLevel.Warning, "A client speaks TLS, and this node has no certificate for clients (--certs-dir)")]
        public static partial void SpeaksTls(ILogger logger);

        [LoggerMessage(1107, LogLevel.Warning, "A client without TLS was refused (--client-tls accept takes both kinds)")]
        public static partial void Plain(ILogger logger);

        [LoggerMessage(1100, LogLevel.Debug, "Connection {Connection} ended: {Reason}")]
        public static partial void Gone(ILogger logger, string connection, string reason);

        [LoggerMessage(1101, LogLevel.Error, "Connection {Connection} was closed by an unexpected exception")]
        public static partial void Failed(ILogger logger, string connection, Exception exception);

        [LoggerMessage(1106, LogLevel.Warning, "A connection was refused: this process may have {Max} files and connections open (ulimit -n), and keeps the last {Kept} for its store and other nodes; raise the limit")]
        public static partial void OutOfDescriptors(ILogger logger, int max, int kept);

        [LoggerMessage(1102, LogLevel.Warning, "A connection was refused: {Max} are open (--max-connections)")]
        public static partial void Refused(ILogger logger, int max);
    }
}
