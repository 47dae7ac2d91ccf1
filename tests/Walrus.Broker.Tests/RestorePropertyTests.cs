using System.Buffers;
using System.Net;
using System.Text;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Broker.Tests;

/// <summary>A restore with default flags returns every record that a batch can carry, at its offset.</summary>
public sealed class RestorePropertyTests
{
    private const string Topic = "records";
    private const int Seeds = 32;

    /// <summary>Each partition is one case, and its number is the seed.</summary>
    [Fact]
    public Task Restore_OfRandomBatches_ReturnsTheSameRecordsAndLogStart() =>
        RoundTripAsync([.. Enumerable.Range(0, Seeds).Select(static seed => Generate(new Random(seed)))]);

    [Fact]
    [Trait("Run", "long")]
    public Task Restore_OfCompressedRecordsFarAboveTheMessageLimit_ReturnsThem() => RoundTripAsync(
    [
        .. new[] { 2_200_000, BatchLimits.BytesMax - 80 }.Select(static bytes =>
            new Log([[new RawRecord(0, 5, false, 0, RawRecords.Fields(null, new byte[bytes]))]], Start: 0)),
    ]);

    [Fact]
    public async Task Append_OfATransactionalBatch_IsRejected()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(broker.Address));
        await connection.AskAsync($"REGISTER {Topic}");
        RawRecord[] records = [new(0, 5, false, 0, RawRecords.Fields(null, [1]))];

        (await AppendAsync(connection, 0, RawRecords.Encode(records, attributes: 0x10))).ShouldStartWith("ERR");
        (await AppendAsync(connection, 0, RawRecords.Encode(records))).ShouldBe("OK 0 0");
    }

    [Fact]
    public async Task Restore_OfAnOpenClustersBackup_KeepsLoginsRequired()
    {
        using TempDirectory folder = new();
        await File.WriteAllTextAsync(folder.File("password"), "a long password");
        await using WalrusBroker open = await WalrusBroker.StartAsync();
        await using WalrusBroker target = await WalrusBroker.StartAsync(new() { AdminPassword = "a long password" });
        await WalrusCli.RunAsync("backup", folder.File("backup"), "--addr", open.Address);

        await WalrusCli.RunAsync(
            "restore", folder.File("backup"), "--addr", target.Address, "--user", "admin", "--password-file", folder.File("password"));

        using RawConnection stranger = await RawConnection.ConnectAsync(IPEndPoint.Parse(target.Address));
        (await stranger.AskAsync("TOPICS")).ShouldBe($"ERR {AccessErrors.LogIn}");
    }

    private static Log Generate(Random random)
    {
        T Any<T>(params T[] choices) => choices[random.Next(choices.Length)];
        byte[] Bytes() => random.Next(60) == 0 ? new byte[120_000] : random.GetItems<byte>([0, 10, 65, 0xC3, 0xFF], Any(0, 1, 5, 200));
        byte[]? BytesOrNull() => random.Next(4) == 0 ? null : Bytes();
        long Time() => Any(-1, 0, long.MinValue, random.NextInt64(1_700_000_000_000));

        List<RawRecord[]> batches = [];
        long next = 0;
        for (int left = random.Next(1, 16); left > 0; left--)
        {
            (bool hasGaps, long? appendTime) = (random.Next(2) == 0, random.Next(4) == 0 ? Time() : null);
            RawRecord[] batch = new RawRecord[random.Next(1, 7)];
            for (int index = 0; index < batch.Length; index++)
            {
                next += hasGaps && index > 0 ? Any(0, 1, 300, 400_000_000) : 0;
                (byte[], byte[]?)[] headers = [.. Enumerable.Range(0, random.Next(3)).Select(_ => (Bytes(), BytesOrNull()))];
                string fields = RawRecords.Fields(BytesOrNull(), BytesOrNull(), headers);
                batch[index] = new RawRecord(next++, appendTime ?? Time(), appendTime is not null, Any<byte>(0, 0, 0xFF), fields);
            }

            batches.Add(batch);
        }

        return new Log(batches, Any(0, 0, 1, next, random.NextInt64(next), random.NextInt64(next)));
    }

    private static async Task RoundTripAsync(Log[] logs)
    {
        using TempDirectory backup = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync();
        using RawConnection writer = await RawConnection.ConnectAsync(IPEndPoint.Parse(source.Address));
        (await writer.AskAsync($"REGISTER {Topic} {logs.Length}")).ShouldBe("OK");

        // Offset gaps count towards a segment's size, and TRIM below addresses the first segment.
        (await writer.AskAsync($$"""CONFIGURE {{Topic}} {"segment_entries": {{1L << 60}}}""")).ShouldBe("OK");
        foreach ((int partition, Log log) in logs.Index())
        {
            foreach ((int index, RawRecord[] batch) in log.Batches.Index())
            {
                byte[] bytes = RawRecords.Encode(batch, compresses: index % 2 == 0);
                (await AppendAsync(writer, partition, bytes)).ShouldBe($"OK {partition} {batch[0].Offset}");
            }

            (await writer.AskAsync($"TRIM {Topic} 1 {partition} {log.Start}")).ShouldStartWith("OK");
        }

        await WalrusCli.RunAsync("backup", backup.Path, "--addr", source.Address);
        await using WalrusBroker target = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", backup.Path, "--addr", target.Address);
        await WalrusCli.RunAsync("restore", backup.Path, "--addr", target.Address, "--resume");

        await using WalrusClient client = new(new WalrusClientOptions { Address = target.Address });
        using RawConnection reader = await RawConnection.ConnectAsync(IPEndPoint.Parse(target.Address));
        foreach ((Log log, PartitionState state) in logs.Zip((await client.StateAsync(Topic)).Partitions))
        {
            (state.StartOffset, state.EndOffset).ShouldBe((log.Start, log.Batches[^1][^1].Offset + 1), $"seed {state.Partition}");
            IEnumerable<RawRecord> expected = log.Batches.SelectMany(static batch => batch).Where(record => record.Offset >= log.Start);
            (await ReadAsync(reader, state)).SequenceEqual(expected).ShouldBeTrue($"seed {state.Partition}");
        }
    }

    private static async Task<string?> AppendAsync(RawConnection connection, int partition, byte[] batch)
    {
        await connection.SendRawAsync(RawConnection.Frame([.. Encoding.ASCII.GetBytes($"APPEND {Topic} {partition} "), .. batch]));
        return await connection.ReceiveAsync();
    }

    private static async Task<List<RawRecord>> ReadAsync(RawConnection connection, PartitionState partition)
    {
        List<RawRecord> records = [];
        for (long next = partition.StartOffset; next < partition.EndOffset; next = records[^1].Offset + 1)
        {
            await connection.SendAsync($"READ {Topic} {partition.Partition} 0 {next} 1000000");
            Response response = ResponseParser.Parse(RequestKind.Read, new ReadOnlySequence<byte>((await connection.ReceiveBytesAsync())!));
            RawRecord[] read = [.. RawRecords.Decode(response.Payload.ToArray()).Where(record => record.Offset >= next)];
            read.ShouldNotBeEmpty($"partition {partition.Partition}, offset {next}");
            records.AddRange(read);
        }

        return records;
    }

    private sealed record Log(List<RawRecord[]> Batches, long Start);
}
