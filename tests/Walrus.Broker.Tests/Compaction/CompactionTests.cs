using System.Buffers.Binary;
using System.Net;
using System.Text;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Compaction;

/// <summary>What a pass removes and keeps.</summary>
public sealed class CompactionTests
{
    [Fact]
    public async Task Tombstone_AfterDeleteRetention_IsRemovedWithoutFurtherWrites_ButTheLastRecordStays()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTableAsync("delete.retention.ms=0");
        await client.PutAsync(Topic, "no key");
        await client.WriteAsync("a=1", "empty=", "b=1", "a", "b");

        await client.CompactAsync();
        await client.WaitForAsync(static partition => partition.Compaction!.LastPass!.Kept == 3);

        Consume(broker.Address, from: 0).ShouldBe(["0:=no key", "2:empty=", "5:b"]);
    }

    [Fact]
    public async Task CompactCommand_WhenThePolicyChangesWhileItWaits_Fails()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTableAsync("min.compaction.lag.ms=86400000");
        await client.WriteAsync("a=1");
        Task<string> command = WalrusCli.FailAsync("topics", "compact", Topic, "--addr", broker.Address);
        await client.WaitForAsync(static partition => partition.Segments[^1].Base == 1);

        await client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("cleanup.policy", "delete"));

        (await command.Soon()).ShouldContain("cleanup.policy=compact");
    }

    [Fact]
    public async Task ProducerRetry_AfterItsBatchWasCompactedAway_IsStillADuplicate()
    {
        using TempDirectory data = new();
        byte[] batch;
        await using (WalrusBroker first = await WalrusBroker.StartAsync(new() { DataDirectory = data.Path }))
        {
            await using WalrusClient client = Connect(first.Address);
            await client.CreateTableAsync();
            using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(first.Address));
            ProducerId id = new(long.Parse((await connection.AskAsync("PRODUCER"))!.Split(' ')[1]));
            batch = RecordBatchWriter.Write([Record("a", "1")], new ProducerStamp(id, default, SequenceNumber.First));
            (await AppendAsync(first, batch)).ShouldBe("OK 0 0");
            await client.WriteAsync("a=2");
            await client.CompactAsync();
        }

        await using WalrusBroker restarted = await WalrusBroker.StartAsync(new() { DataDirectory = data.Path });

        (await AppendAsync(restarted, batch)).ShouldBe("OK 0 0");
        Consume(restarted.Address, from: 0).ShouldBe(["1:a=2"]);
    }

    [Fact]
    public async Task Compaction_OfHugeGapsAndBatchesAboveTheMessageLimit_KeepsOffsetsAndRestores()
    {
        const long Gap = 3_000_000_000;
        string large = new('x', 3_000_000);
        using TempDirectory backup = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTableAsync();
        await client.WriteAsync("a=1", "b=1");
        RawRecord compressed = new(0, 5, false, 0, RawRecords.Fields("a"u8.ToArray(), Encoding.UTF8.GetBytes(large)));
        byte[] batch = RawRecords.Encode([compressed], compresses: true);
        BinaryPrimitives.WriteInt64BigEndian(batch, Gap);
        (await AppendAsync(broker, batch)).ShouldBe($"OK 0 {Gap + 2}");
        await client.WriteAsync("c=1");

        await client.CompactAsync();
        await WalrusCli.RunAsync("backup", backup.Path, "--addr", broker.Address);
        await client.DeleteAsync(Topic);
        await WalrusCli.RunAsync("restore", backup.Path, Topic, "--addr", broker.Address);

        Consume(broker.Address, from: 0).SequenceEqual(["1:b=1", $"{Gap + 2}:a={large}", $"{Gap + 3}:c=1"], StringComparer.Ordinal)
            .ShouldBeTrue();
    }

    [Fact]
    public async Task Compact_OfATopicWithoutThePolicy_NamesTheSetting()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();

        (await WalrusCli.FailAsync("topics", "compact", "logs", "--addr", broker.Address)).ShouldContain("cleanup.policy=compact");
    }

    private static BatchRecord Record(string key, string value) => new(Encoding.UTF8.GetBytes(value)) { Key = Encoding.UTF8.GetBytes(key) };

    private static async Task<string?> AppendAsync(WalrusBroker broker, byte[] batch)
    {
        using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(broker.Address));
        await connection.SendRawAsync(RawConnection.Frame([.. Encoding.ASCII.GetBytes($"APPEND {Topic} 0 "), .. batch]));
        return await connection.ReceiveAsync();
    }
}
