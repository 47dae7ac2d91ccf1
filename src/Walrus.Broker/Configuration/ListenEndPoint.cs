using System.Net;
using System.Net.Sockets;
using Walrus.Peers;

namespace Walrus.Broker.Configuration;

/// <summary>Resolves a listen address to an IP endpoint.</summary>
internal static class ListenEndPoint
{
    /// <summary>Returns the host's first address, preferring IPv4.</summary>
    /// <exception cref="NodeStartException">The name does not resolve.</exception>
    public static async Task<IPEndPoint> ResolveAsync(ListenAddress address, string flag, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(address.Host, out IPAddress? literal))
        {
            return new IPEndPoint(literal, address.Port);
        }

        if (address.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return new IPEndPoint(IPAddress.Loopback, address.Port);
        }

        try
        {
            IPAddress[] found = await Dns.GetHostAddressesAsync(address.Host, cancellationToken);
            IPAddress? chosen =
                found.FirstOrDefault(candidate => candidate.AddressFamily == AddressFamily.InterNetwork) ?? found.FirstOrDefault();
            return chosen is not null
                ? new IPEndPoint(chosen, address.Port)
                : throw new NodeStartException($"{flag}: '{address.Host}' has no address.");
        }
        catch (SocketException problem)
        {
            throw new NodeStartException($"{flag}: '{address.Host}' cannot be resolved: {SocketErrorText.Of(problem)}.", problem);
        }
    }
}
