using System.Net.Sockets;
using Walrus.Broker.Hosting;

namespace Walrus.Node.Tests.Hosting;

/// <summary>Who connects to the port for health and metrics and stays.</summary>
public sealed class HttpConnectionTests
{
    [Fact]
    public async Task HttpConnections_AboveTheLimit_AreClosed_AndClientsAreServed()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        List<TcpClient> connections = [];
        try
        {
            for (int count = 0; count < Listeners.HttpConnectionsMax; count++)
            {
                connections.Add(new TcpClient());
                (await IsServedAsync(node, connections[^1])).ShouldBeTrue();
            }

            connections.Add(new TcpClient());
            (await IsServedAsync(node, connections[^1])).ShouldBeFalse();
            using RawConnection client = await node.ConnectAsync();
            (await client.AskAsync("GET logs")).ShouldBe("EMPTY");
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }

    private static async Task<bool> IsServedAsync(NodeFixture node, TcpClient connection)
    {
        await connection.ConnectAsync(node.Host.Http!);
        try
        {
            await connection.GetStream().WriteAsync("GET /healthz HTTP/1.1\r\nHost: node\r\n\r\n"u8.ToArray());
            return await connection.GetStream().ReadAsync(new byte[1024]) > 0;
        }
        catch (IOException)
        {
            return false; // Closed with the question unread.
        }
    }
}
