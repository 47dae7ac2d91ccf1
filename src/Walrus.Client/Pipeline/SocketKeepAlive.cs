using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>Enables TCP keep-alive, to detect half-open connections and to keep NAT and load balancer mappings alive.</summary>
internal static class SocketKeepAlive
{
    // The socket option TCP_USER_TIMEOUT from linux/tcp.h. Its value is in milliseconds. Used only on Linux.
    private const int TcpUserTimeout = 18;

    /// <summary>Configures a socket before it connects.</summary>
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
