using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>
/// Has the system find out about connections that are dead without a goodbye: a NAT or a load balancer has forgotten them, or the peer has lost its power.
/// Probes also keep an idle connection from being forgotten.
/// </summary>
internal static class SocketProbes
{
    // linux/tcp.h: TCP_USER_TIMEOUT, in milliseconds. Other systems have nothing of the kind.
    private const int TcpUserTimeout = 18;

    /// <summary>Sets it on a socket that is not connected yet.</summary>
    public static void Set(Socket socket, TimeSpan silenceMax)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)Limits.ClientProbeAfter.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, (int)Limits.ClientProbeEvery.TotalSeconds);
        if (OperatingSystem.IsLinux())
        {
            Span<byte> milliseconds = stackalloc byte[sizeof(int)];
            BitConverter.TryWriteBytes(milliseconds, (int)Math.Min(silenceMax.TotalMilliseconds, int.MaxValue));
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout, milliseconds);
        }
    }
}
