using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Walrus.Peers;

namespace Walrus.Broker.Network;

/// <summary>Marks an endpoint that Kestrel must bind through <see cref="ClientTransport"/>.</summary>
internal sealed class ClientEndPoint(IPEndPoint at) : IPEndPoint(at.Address, at.Port);

/// <summary>
/// A Kestrel transport that does not start reading from an accepted socket by itself. Kafka connections can therefore use the socket
/// directly, without System.IO.Pipelines.
/// </summary>
internal sealed class ClientTransport(IOptions<SocketTransportOptions> options)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint is ClientEndPoint;

    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        try
        {
            return new ValueTask<IConnectionListener>(
                new SocketListener(options.Value.CreateBoundListenSocket(endpoint), Limits.ConnectionReadBytesMax));
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(taken.Message, taken);
        }
    }
}
