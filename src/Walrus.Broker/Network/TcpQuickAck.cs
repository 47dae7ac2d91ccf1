using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Walrus.Broker.Network;

/// <summary>
/// Has Linux acknowledge at once what has come of a frame. A client that sends a frame in two writes, with Nagle's algorithm on, keeps the second one back
/// until the first is acknowledged, which the system otherwise delays by 40 ms, in the hope that an answer will carry it.
/// </summary>
internal static class TcpQuickAck
{
    // linux/tcp.h: TCP_QUICKACK. The system forgets it after a while, so it is set anew each time.
    private const int QuickAckOption = 12;

    private static ReadOnlySpan<int> On => [1];

    /// <summary>What does it for a connection; null where the system has nothing of the kind.</summary>
    public static Action? Of(ConnectionContext connection) =>
        OperatingSystem.IsLinux() && connection.Features.Get<IConnectionSocketFeature>() is { Socket: { } socket } ? () => Send(socket) : null;

    private static void Send(Socket socket)
    {
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, QuickAckOption, MemoryMarshal.AsBytes(On));
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // The reader finds out by itself.
        }
    }
}
