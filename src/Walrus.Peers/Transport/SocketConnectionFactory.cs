using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>Connects over TCP. Takes IP and DNS end points.</summary>
public sealed class SocketConnectionFactory : IConnectionFactory
{
    /// <summary>Connects; the caller disposes the connection.</summary>
    /// <exception cref="SocketException">The name does not resolve, or nothing listens there, or the network does not lead there.</exception>
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return new SocketConnection(socket, Limits.PeerReadBytesMax);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
