using System.Net.Sockets;
using System.Text;

namespace Walrus.Node;

/// <summary>Reports readiness and shutdown to systemd (sd_notify), so that dependent units wait until the node is ready.</summary>
internal static class SystemdNotice
{
    public const string Ready = "READY=1";
    public const string Stopping = "STOPPING=1";

    /// <summary>Sends a state to the NOTIFY_SOCKET address, if one is set. A leading @ denotes an abstract socket.</summary>
    public static void Tell(string state, string? socket)
    {
        if (string.IsNullOrEmpty(socket))
        {
            return;
        }

        try
        {
            using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            manager.SendTo(Encoding.ASCII.GetBytes(state), new UnixDomainSocketEndPoint(socket[0] == '@' ? '\0' + socket[1..] : socket));
        }
        catch (SocketException problem)
        {
            Console.Error.WriteLine($"walrus: cannot send {state} to the service manager at {socket}: {problem.Message}");
        }
    }
}
