using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Network;
using Walrus.Broker.Telemetry;
using Walrus.Peers;
using Walrus.Protocol;

namespace Walrus.Broker.Hosting;

/// <summary>Kestrel's handler for the client ports. It enforces the connection limits, and contains each connection's failures.</summary>
internal sealed partial class ClientConnectionHandler(
    ClientProtocols protocols,
    ConnectionSlots slots,
    FileDescriptors descriptors,
    ConnectionProbe probe,
    TimeProvider time,
    ILogger<ClientConnectionHandler> log)
    : ConnectionHandler
{
    /// <summary>
    /// How long a node waits for the first bytes of a connection that it is rejecting, to detect the protocol. Only native protocol clients
    /// receive an error message.
    /// </summary>
    private static readonly TimeSpan RefusedWordsMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    private long _warnedAt;

    /// <summary>Serves one connection. The task never faults.</summary>
    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        bool hasSlot = slots.TryTake();
        try
        {
            if (hasSlot && descriptors.HasRoomFor(connection))
            {
                await protocols.ServeAsync((SocketConnection)connection);
            }
            else
            {
                await RejectAsync(connection, hasSlot);
            }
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

    private async Task RejectAsync(ConnectionContext connection, bool hasSlot)
    {
        probe.Rejected();
        WarnOfRejection(hasSlot);
        ProtocolDetector first = new(connection.Transport.Input, time);
        await using (ITimer timeout = time.CreateTimer(
            static state => ((ProtocolDetector)state!).CloseIdle(), first, RefusedWordsMax, Timeout.InfiniteTimeSpan))
        {
            if (await first.DetectAsync() is ClientProtocol.Kafka or ClientProtocol.Tls)
            {
                return; // These clients cannot parse a native error response.
            }
        }

        ResponseWriter.WriteError(connection.Transport.Output, ErrorTexts.TooManyConnections);
        await connection.Transport.Output.FlushAsync(connection.ConnectionClosed);
    }

    /// <summary>The metric counts every rejection, so a burst needs only one line.</summary>
    private void WarnOfRejection(bool hasSlot)
    {
        long last = Volatile.Read(ref _warnedAt);
        bool isRecent = last != 0 && time.GetElapsedTime(last) < WarningInterval;
        if (isRecent || Interlocked.CompareExchange(ref _warnedAt, time.GetTimestamp(), last) != last)
        {
            return;
        }

        if (hasSlot)
        {
            Log.OutOfDescriptors(log, descriptors.Max, descriptors.Reserved);
        }
        else
        {
            Log.Refused(log, slots.Max);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1100, LogLevel.Debug, "Connection {Connection} ended: {Reason}")]
        public static partial void Gone(ILogger logger, string connection, string reason);

        [LoggerMessage(1101, LogLevel.Error, "Connection {Connection} was closed by an unexpected exception")]
        public static partial void Failed(ILogger logger, string connection, Exception exception);

        [LoggerMessage(
            1106,
            LogLevel.Warning,
            "Rejected a connection: the open file limit of {Max} is nearly reached, and {Kept} descriptors are reserved for storage and "
                + "the runtime. Raise the limit (ulimit -n)")]
        public static partial void OutOfDescriptors(ILogger logger, int max, int kept);

        [LoggerMessage(1102, LogLevel.Warning, "Rejected a connection: the limit of {Max} connections is reached (--max-connections)")]
        public static partial void Refused(ILogger logger, int max);
    }
}
