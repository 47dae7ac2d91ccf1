using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Walrus.Broker.Configuration;
using Walrus.Peers;

namespace Walrus.Broker.Network;

/// <summary>Marks an endpoint of the Kafka and native protocols. Any other endpoint serves HTTP.</summary>
internal sealed class ClientEndPoint(IPEndPoint at) : IPEndPoint(at.Address, at.Port);

/// <summary>
/// The Kestrel transport of all endpoints, which accepts through a <see cref="SocketAcceptor"/>. At a <see cref="ClientEndPoint"/>, it does
/// not start reading from an accepted socket by itself. Kafka connections can therefore use the socket without System.IO.Pipelines.
/// </summary>
internal sealed class ClientTransport(IOptions<SocketTransportOptions> options, NodeOptions node, TimeProvider time, ILoggerFactory loggers)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>Maximum buffered request bytes per connection.</summary>
    public const int ConnectionReadBytesMax = 256 * 1024;

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint is IPEndPoint;

    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        try
        {
            SocketAcceptor acceptor = new(options.Value.CreateBoundListenSocket(endpoint), time, loggers.CreateLogger<SocketAcceptor>());
            return new ValueTask<IConnectionListener>(endpoint is ClientEndPoint
                ? new SocketListener(acceptor, ConnectionReadBytesMax, node.HasSocketThreads)
                : new HttpSocketListener(acceptor, options.Value, loggers));
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(taken.Message, taken);
        }
    }
}
