using System.Buffers.Binary;
using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Xunit.Sdk;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>Three processes with 2 GiB disks take ten times as much. Needs root, SeaweedFS and 30 GiB of free space.</summary>
[Trait("Run", "long")]
[Trait("Part", "buckets")]
public sealed class SmallDiskTests(ITestOutputHelper output) : IAsyncDisposable
{
    private const string Topic = "history";
    private const int Partitions = 6;
    private const int RecordBytes = 64 * 1024;
    private const long DiskBytes = 2L << 30;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(40);

    private static readonly long Records = Sizes.Of("WALRUS_TIER_GIB", 1, full: 20) * 16_384L;

    private readonly NodeProcess?[] _nodes = new NodeProcess?[3];
    private readonly List<TempMount> _disks = [];
    private readonly (int Client, int Peer)[] _ports = [.. Enumerable.Range(0, 3).Select(static _ => (FreePorts.Next(), FreePorts.Next()))];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private StoreServer? _store;
    private long _acknowledged;

    private string Servers => string.Join(',', _ports.Select(static port => $"127.0.0.1:{port.Client}"));

    public async ValueTask DisposeAsync()
    {
        await KillAllAsync();
        _disks.ForEach(static disk => disk.Dispose());
        await (_store?.DisposeAsync() ?? default);
    }

    [Fact]
    public async Task History_LargerThanTheDisks_SurvivesKillsAStoppedStoreAndTheLossOfAllDisks()
    {
        Skip.IfMissing(StoreServer.FindMissing(isS3: true));
        while (_disks.Count < 3)
        {
            _disks.Add(TempMount.TryCreateOnImage("ext4", DiskBytes, out string reason) ?? throw SkipException.ForSkip(reason));
        }

        _store = await StoreServer.StartAsync(isS3: true);
        await StartAllAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = Servers });
        await client.CreateTopicAsync(
            Topic, Partitions,
            Tiered.Patch("remote.storage.enable=true", "local.retention.bytes=0", "segment.bytes=33554432", "segment.ms=10000"));

        Task producing = Task.Factory.StartNew(Produce, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await DisturbAsync(client, producing);
        await producing.WaitAsync(Timeout);
        Note("all records are acknowledged");
        ConsumeAll();
        await Wait.UntilAsync(async () => (await client.DescribeAsync(Topic)).Partitions
            .All(static partition => partition.Segments.All(static segment => segment.Count == 0 || segment.Object is not null)));
        Note($"{(await client.ClusterAsync()).Tier}");

        await KillAllAsync();
        _disks.ForEach(static disk => Directory.Delete(Path.Combine(disk.Path, "data"), recursive: true));
        await StartAllAsync();
        Note("the disks are wiped");
        Note(await WalrusCli.RunAsync(["restore", .. _store.CliArguments("tier"), "--adopt", "--addr", Servers]));
        ConsumeAll();
    }

    private static byte[] ValueOf(long number, byte[] noise)
    {
        byte[] value = noise.AsSpan((int)(number % RecordBytes), RecordBytes).ToArray();
        BinaryPrimitives.WriteInt64LittleEndian(value, number);
        return value;
    }

    private static byte[] Noise()
    {
        byte[] noise = new byte[2 * RecordBytes];
        new Random(1).NextBytes(noise);
        return noise;
    }

    private void Note(string text) => output.WriteLine($"{_clock.Elapsed.TotalSeconds:F0} s: {text}");

    /// <summary>Kills each node twice, and stops the store for a minute after the first round.</summary>
    private async Task DisturbAsync(WalrusClient client, Task producing)
    {
        for (int step = 1; step <= 7; step++)
        {
            await Wait.UntilAsync(() => Interlocked.Read(ref _acknowledged) >= Records * step / 8 || producing.IsCompleted, Timeout);
            if (step == 4)
            {
                await _store!.StopAsync();
                Note($"the store is stopped after {Interlocked.Read(ref _acknowledged)} records");
                await client.UntilProblemAsync("cannot");
                await Task.Delay(TimeSpan.FromMinutes(1), TimeProvider.System);
                Note($"the store starts after {Interlocked.Read(ref _acknowledged)} records");
                await _store.StartAsync();
                continue;
            }

            int node = step % 4 - 1;
            await _nodes[node]!.KillAsync();
            await _nodes[node]!.DisposeAsync();
            Note($"node {node + 1} is killed after {Interlocked.Read(ref _acknowledged)} records");
            await StartAsync(node);
        }
    }

    private void Produce()
    {
        ProducerConfig config = new()
        {
            BootstrapServers = Servers, EnableIdempotence = true, MessageTimeoutMs = 0, QueueBufferingMaxKbytes = 65_536, LingerMs = 20,
        };
        using IProducer<Null, byte[]> producer =
            new ProducerBuilder<Null, byte[]>(config).SetLogHandler((_, log) => Note($"producer: {log.Message}")).Build();
        long misplaced = 0;
        using SemaphoreSlim room = new(512);
        (byte[] noise, Error? failure) = (Noise(), null);
        for (long number = 0; number < Records && failure is null; number++)
        {
            room.Wait(Timeout).ShouldBeTrue();
            long offset = number / Partitions;
            producer.Produce(new TopicPartition(Topic, (int)(number % Partitions)), new() { Value = ValueOf(number, noise) }, report =>
            {
                failure ??= report.Error.IsError ? report.Error : null;
                if (report.Offset.Value != offset && misplaced++ < 100)
                {
                    Note($"the record for offset {offset} was acknowledged at {report.TopicPartitionOffset}");
                }

                Interlocked.Increment(ref _acknowledged);
                room.Release();
            });
        }

        producer.Flush(Timeout).ShouldBe(0);
        failure.ShouldBeNull();
    }

    /// <summary>Each record must be at its offset, once and unchanged.</summary>
    private void ConsumeAll()
    {
        // The checksum separates corruption on the way to the consumer from a record that is stored at the wrong offset.
        ConsumerConfig config =
            new() { BootstrapServers = Servers, GroupId = "all", AutoOffsetReset = AutoOffsetReset.Error, CheckCrcs = true };
        using IConsumer<Ignore, byte[]> consumer = new ConsumerBuilder<Ignore, byte[]>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(Enumerable.Range(0, Partitions).Select(static partition => new TopicPartitionOffset(Topic, partition, 0)));
        (byte[] noise, long[] next) = (Noise(), new long[Partitions]);
        for (long read = 0; read < Records; read++)
        {
            ConsumeResult<Ignore, byte[]> record = consumer.Consume(Wait.Timeout).ShouldNotBeNull();
            record.Offset.Value.ShouldBe(next[record.Partition]++);
            long expected = (record.Offset * Partitions) + record.Partition;
            long found = BinaryPrimitives.ReadInt64LittleEndian(record.Message.Value);
            record.Message.Value.AsSpan().SequenceEqual(ValueOf(expected, noise))
                .ShouldBeTrue($"{record.TopicPartitionOffset} has record {found} of {record.Message.Timestamp.UtcDateTime:O}; "
                    + $"expected record {expected}");
        }

        Note($"{Records} records are read");
    }

    private async Task StartAllAsync()
    {
        for (int node = 0; node < 3; node++)
        {
            await StartAsync(node);
        }

        await using WalrusClient client = _nodes[0]!.Connect();
        await Wait.UntilAsync(async () => (await client.ClusterAsync()).Raft.Voters.Count == 3);
    }

    private async Task StartAsync(int node) => _nodes[node] = await NodeProcess.StartAsync(new(Path.Combine(_disks[node].Path, "data"))
    {
        NodeId = node + 1,
        ClientPort = _ports[node].Client,
        RaftPort = _ports[node].Peer,
        Join = node == 0 ? null : $"127.0.0.1:{_ports[0].Peer}",
        Flags = _store!.NodeFlags("tier"),
    });

    private async Task KillAllAsync()
    {
        foreach ((int index, NodeProcess? node) in _nodes.Index().Where(static item => item.Item is not null))
        {
            await node!.KillAsync();
            await node.DisposeAsync();
            output.WriteLine(string.Join(
                '\n', node.Log.Split('\n').Where(static line => !line.Contains("info", StringComparison.OrdinalIgnoreCase)).TakeLast(15)));
            _nodes[index] = null;
        }
    }
}
