using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Walrus.Client;

/// <summary>The kernel's view of a connection. It is <c>default</c> on systems other than Linux 4.19 and later.</summary>
/// <param name="BytesWritten">The bytes that the kernel has accepted for sending.</param>
/// <param name="BytesAcknowledged">The bytes that the peer's kernel has acknowledged.</param>
/// <param name="UnacknowledgedAttempts">The consecutive retransmissions or keep-alive probes without an acknowledgement.</param>
internal readonly record struct TcpStatus(long BytesWritten, long BytesAcknowledged, int UnacknowledgedAttempts)
{
    // TCP_INFO and the offsets in struct tcp_info, from linux/tcp.h.
    private const int TcpInfo = 11;
    private const int Retransmits = 2;
    private const int Probes = 3;
    private const int BytesAcked = 120;
    private const int NotSentBytes = 144;
    private const int BytesSent = 200;
    private const int BytesRetransmitted = 208;
    private const int InfoBytes = BytesRetransmitted + sizeof(long);

    /// <summary>Whether the peer's machine has stopped responding. The kernel of a frozen process still responds.</summary>
    public bool IsHostSilent => UnacknowledgedAttempts >= 2;

    /// <summary>
    /// Whether a slow link is still delivering what had been written at the time of <paramref name="earlier"/>. Acknowledgements alone
    /// prove nothing, because a frozen process's kernel sends them too.
    /// </summary>
    public bool IsUploadingSince(TcpStatus earlier) =>
        BytesAcknowledged > earlier.BytesAcknowledged && BytesAcknowledged < earlier.BytesWritten;

    public static TcpStatus Of(Socket socket)
    {
        Span<byte> info = stackalloc byte[InfoBytes];
        if (!OperatingSystem.IsLinux() || socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info) < InfoBytes)
        {
            return default;
        }

        long sent = MemoryMarshal.Read<long>(info[BytesSent..]) - MemoryMarshal.Read<long>(info[BytesRetransmitted..]);
        return new TcpStatus(
            sent + MemoryMarshal.Read<uint>(info[NotSentBytes..]),
            MemoryMarshal.Read<long>(info[BytesAcked..]),
            Math.Max(info[Retransmits], info[Probes]));
    }
}
