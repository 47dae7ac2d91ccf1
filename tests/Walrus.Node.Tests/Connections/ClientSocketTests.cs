using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Connections;

namespace Walrus.Node.Tests.Connections;

public sealed class ClientSocketTests
{
    /// <summary>It made the stop of a node throw, now and then, when a Kafka client left at the same moment.</summary>
    [Fact]
    public async Task Abort_OfAConnectionThatHasJustEnded_DoesNothing()
    {
        using SocketConnectionContextFactory pipes = new(new SocketConnectionFactoryOptions(), NullLogger.Instance);
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        ClientSocket connection = new(socket, pipes, number: 1);
        await connection.DisposeAsync();

        Should.NotThrow(() => connection.Abort(new ConnectionAbortedException()));
    }
}
