using System.Net;
using System.Text;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing.Network;

namespace Walrus.Broker.Tests.Mirrors;

public sealed class ConditionalAppendTests
{
    private const string Failed = "ERR condition failed";

    [Fact]
    public async Task AppendAt_ThroughEachNode_StoresABatchOnlyAtItsOffset()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        foreach (int node in (int[])[1, 2, 3])
        {
            await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(node) });
            using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(cluster.AddressOf(node)));
            await client.RegisterAsync("orders");
            (long id, int end) = ((await client.DescribeAsync("orders")).Id, node - 1);
            ProducerStamp producer = new(new ProducerId(node), new ProducerEpoch(0), SequenceNumber.First);

            (await AppendAsync(connection, $"{id} {end + 1} RESTORE", producer)).ShouldStartWith(Failed);
            (await AppendAsync(connection, $"{id - 1} {end} RESTORE", null)).ShouldStartWith(Failed);
            (await AppendAsync(connection, $"{id} {end} MIRROR", null)).ShouldStartWith(Failed);
            (await AppendAsync(connection, $"{id} {end} RESTORE", producer)).ShouldBe($"OK 0 {end}");
            (await AppendAsync(connection, $"{id} {end} RESTORE", producer)).ShouldBe($"OK 0 {end}");
            (await AppendAsync(connection, $"{id} {end} RESTORE", null)).ShouldStartWith(Failed);
        }
    }

    private static async Task<string?> AppendAsync(RawConnection connection, string condition, ProducerStamp? producer)
    {
        byte[] batch = RecordBatchWriter.Write([new BatchRecord("a"u8.ToArray())], producer);
        await connection.SendRawAsync(RawConnection.Frame([.. Encoding.ASCII.GetBytes($"APPEND-AT orders {condition} 0 "), .. batch]));
        return await connection.ReceiveAsync();
    }
}
