using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>Enables TCP keep-alive, to detect half-open connections and to keep NAT and load balancer mappings alive.</summary>
internal static class SocketKeepAlive
{
    /// <summary>TCP keep-alive idle time. Shorter than the four-minute idle timeout of some load balancers.</summary>
    public static readonly TimeSpan ProbeAfter = TimeSpan.FromMinutes(1);

    /// <summary>Interval between TCP keep-alive probes.</summary>
    public static readonly TimeSpan ProbeEvery = TimeSpan.FromSeconds(10);

    // The socket option TCP_USER_TIMEOUT from linux/tcp.h. Its value is in milliseconds. Used only on Linux.
    private const int TcpUserTimeout = 18;

    /// <summary>Configures a socket before it connects.</summary>
    public static void Set(Socket socket, TimeSpan silenceMax)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        SetPace(socket, isFast: false);
        if (OperatingSystem.IsLinux())
        {
            Span<byte> milliseconds = stackalloc byte[sizeof(int)];
            BitConverter.TryWriteBytes(milliseconds, (int)Math.Min(silenceMax.TotalMilliseconds, int.MaxValue));
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout, milliseconds);
        }
    }

    public static void SetPace(Socket socket, bool isFast)
    {
        int intervalSeconds = isFast ? 1 : (int)ProbeEvery.TotalSeconds;
        int idleSeconds = isFast ? 1 : (int)ProbeAfter.TotalSeconds;
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, intervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
    }
}
