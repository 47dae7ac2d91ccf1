using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>Opens TCP connections. A node resolves names first, with <see cref="ResolvingConnectionFactory"/>.</summary>
public sealed class SocketConnectionFactory : IConnectionFactory
{
    /// <summary>Opens a connection, which the caller disposes.</summary>
    /// <exception cref="SocketException">Name resolution or the connection failed.</exception>
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return new SocketConnection(socket, PeerOptions.ReadBytesMax);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
