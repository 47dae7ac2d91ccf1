using System.Net.Sockets;

namespace Walrus.Peers;

/// <summary>Describes network errors to operators.</summary>
public static class SocketErrorText
{
    /// <summary>Replaces the messages of failed name lookups. One of .NET's is "Resource temporarily unavailable".</summary>
    public static string Of(Exception problem) => (problem as SocketException)?.SocketErrorCode switch
    {
        SocketError.TryAgain => "the DNS lookup failed; check the name, that its host or container runs, and the DNS server",
        SocketError.HostNotFound or SocketError.NoData => "DNS has no address for the name; check it, and that its host or container runs",
        _ => problem.Message,
    };
}
