using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Walrus.Peers;

namespace Walrus.Broker.Network;

/// <summary>An address at which clients connect. Kestrel leaves it to <see cref="ClientTransport"/>.</summary>
internal sealed class ClientEndPoint(IPEndPoint at) : IPEndPoint(at.Address, at.Port);

/// <summary>
/// Gives Kestrel the connections of clients as <see cref="SocketConnection"/>s, whose sockets are left alone until it is known what they speak.
/// </summary>
internal sealed class ClientTransport(IOptions<SocketTransportOptions> options) : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint is ClientEndPoint;

    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        try
        {
            return new ValueTask<IConnectionListener>(new SocketListener(options.Value.CreateBoundListenSocket(endpoint), Limits.ConnectionReadBytesMax));
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(taken.Message, taken);
        }
    }
}
