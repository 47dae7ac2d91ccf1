using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Walrus.Broker.Network;

/// <summary>
/// Makes Linux acknowledge a partial frame immediately. Otherwise Nagle's algorithm and delayed ACKs add 40 ms for a client that sends a
/// frame in two writes.
/// </summary>
internal static class TcpQuickAck
{
    // TCP_QUICKACK from linux/tcp.h. The option is not permanent, so it is set each time.
    private const int QuickAckOption = 12;

    private static ReadOnlySpan<int> On => [1];

    /// <summary>Returns an action that sends the ACK, or null if the platform does not support it.</summary>
    public static Action? Of(ConnectionContext connection) =>
        OperatingSystem.IsLinux() && connection.Features.Get<IConnectionSocketFeature>() is { Socket: { } socket }
            ? () => Send(socket)
            : null;

    private static void Send(Socket socket)
    {
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, QuickAckOption, MemoryMarshal.AsBytes(On));
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // The read loop detects the closed socket itself.
        }
    }
}
