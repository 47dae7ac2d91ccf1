using Walrus.Broker.Hosting;
using Walrus.Broker.Network;

namespace Walrus.Node.Tests.Bounds;

/// <summary>What a running node gives to each connection.</summary>
public sealed class TransportBoundTests
{
    /// <summary>The buffers are smaller than a frame may be: a full one must not stop the connection.</summary>
    [Theory]
    [InlineData(NodeHost.ConnectionWriteBytesMax)]
    [InlineData(ClientTransport.ConnectionReadBytesMax - 1)]
    [InlineData(ClientTransport.ConnectionReadBytesMax)]
    [InlineData(ClientTransport.ConnectionReadBytesMax + 1)]
    [InlineData(3 * ClientTransport.ConnectionReadBytesMax)]
    public async Task Entry_AroundTheBuffersOfAConnection_GoesInAndOut(int bytes)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        string payload = string.Concat(Enumerable.Range(0, bytes).Select(i => (char)('a' + (i % 23))));

        (await client.AskAllAsync($"PUT logs {payload}", "PUT logs next", "GET logs", "FETCH logs 1 0", "GET logs"))
            .ShouldBe(["OK", "OK", $"OK {payload}", $"OK 1 {payload}", "OK next"]);
    }
}
