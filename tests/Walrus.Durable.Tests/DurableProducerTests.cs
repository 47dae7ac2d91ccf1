using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Durable.Kafka;
using Walrus.Storage;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Durable.Tests;

public sealed class DurableProducerTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Entries_PutWhileThereIsNoBroker_ArriveWholeWhenItComes()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        cluster.Kill(1);
        DurableProducerOptions options = new() { Directory = _folder.File("outbox"), Address = cluster.AddressOf(1) };
        await using (DurableProducer producer = await DurableProducer.OpenAsync(options))
        {
            await producer.PutAsync(
                "orders", new EntryData("two herrings") { Key = "42"u8.ToArray(), Headers = [new("source", "web"u8.ToArray())] });
            await producer.PutAsync("orders", new EntryData { Key = "43"u8.ToArray() });
            (producer.Waiting, producer.Next).ShouldBe((2, 2));
            await UntilAsync(() => producer.Problem is not null);
            producer.Problem!.ShouldContain(cluster.AddressOf(1));
        }

        await cluster.RestartAsync(1);
        await using DurableProducer next = await DurableProducer.OpenAsync(options);
        await next.PutAsync("orders", "three");
        await next.FlushAsync().WaitAsync(Wait.Timeout);

        (next.Waiting, next.Problem).ShouldBe((0, null));
        List<LogEntry> arrived = await ReadAsync(cluster, "orders");
        arrived.Select(static entry => entry.Data.Text).ShouldBe(["two herrings", null, "three"]);
        arrived[0].Data.Headers.Select(static header => header.Key).ShouldBe(["source", DurableProducer.EntryHeader]);
        arrived.Select(static entry => entry.Data.FindHeader(DurableProducer.EntryHeader)!.Split(':')[1]).ShouldBe(["0", "1", "2"]);
    }

    [Fact]
    public async Task Put_OnAFullDisk_IsRefusedInWordsUntilThereIsRoom()
    {
        DiskFaults disk = new();
        await using DurableProducer producer = await DurableProducer.OpenAsync(
            new DurableProducerOptions { Directory = _folder.File("outbox"), Address = "127.0.0.1:1", Faults = disk });
        await producer.PutAsync("orders", "one");

        disk.IsFull = true;
        DiskFullException full = await Should.ThrowAsync<DiskFullException>(async () =>
        {
            while (true)
            {
                await producer.PutAsync("orders", "while there is room");
            }
        });

        full.Message.ShouldContain(_folder.File("outbox"));
    }

    [Fact]
    public async Task Key_PutRepeatedly_StaysInOnePartition()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.RegisterAsync("orders", partitions: 3);
        await using DurableProducer producer = await DurableProducer.OpenAsync(
            new DurableProducerOptions { Directory = _folder.File("outbox"), Address = cluster.AddressOf(1) });
        for (int number = 0; number < 20; number++)
        {
            await producer.PutAsync("orders", new EntryData($"{number}") { Key = new[] { (byte)(number % 5) } });
        }

        await producer.FlushAsync().WaitAsync(Wait.Timeout);

        List<(byte Key, int Partition)> places = [];
        for (int partition = 0; partition < 3; partition++)
        {
            places.AddRange(
                (await ReadAsync(cluster, "orders", partition)).Select(entry => (entry.Data.Key!.Value.Span[0], entry.Partition)));
        }

        places.Count.ShouldBe(20);
        places.Distinct().Count().ShouldBe(5);
    }

    [Theory]
    [InlineData("walrus", 4_000, 3)]
    [InlineData("kafka", 4_000, 3)]
    public Task Entries_WhileProgramAndBrokerAreKilled_ArriveOnceAndInOrder(string protocol, int count, int kills) =>
        KillAsync(protocol, count, kills);

    [Theory]
    [Trait("Run", "long")]
    [InlineData("walrus", 100_000, 20)]
    [InlineData("kafka", 100_000, 20)]
    public Task ManyEntries_WhileProgramAndBrokerAreKilled_ArriveOnceAndInOrder(string protocol, int count, int kills) =>
        KillAsync(protocol, count, kills);

    /// <summary>
    /// Each life of the program is killed while its entries arrive. To Kafka each waits first for what the one before may still have had on
    /// its way.
    /// </summary>
    [Theory]
    [Trait("Run", "long")]
    [InlineData("walrus")]
    [InlineData("kafka")]
    public async Task ManyEntries_WhileTheProgramIsKilledAsTheyArrive_ArriveOnceAndInOrder(string protocol)
    {
        const int Count = 100_000;
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.RegisterAsync("numbers");
        for (int kill = 1; kill <= 6; kill++)
        {
            (Process program, _) =
                await NumberProcess.StartAsync(_folder.Path, protocol, cluster.AddressOf(1), _folder.File("outbox"), $"{Count}");
            await foreach (LogEntry entry in client.ReadAsync("numbers", ReadFrom.Offset(kill * 10_000), new ReadOptions { Follow = true }))
            {
                break;
            }

            await NumberProcess.KillAsync(program);
        }

        await RunToEndAsync(protocol, cluster.AddressOf(1), Count);
        Faults(
            [
                .. (await ReadAsync(cluster, "numbers"))
                .Select(static entry => NumberOf(entry.Data.FindHeader(DurableProducer.EntryHeader)!)),
            ],
            Count).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Entries_ToMockedKafkaBrokersWhileTheProgramIsKilled_ArriveOnceAndInOrder()
    {
        const int Count = 10_000;
        (Process brokers, string address) = await NumberProcess.StartAsync(_folder.Path, "mock");
        (Process first, _) = await NumberProcess.StartAsync(_folder.Path, "kafka", address, _folder.File("outbox"), $"{Count}");
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(
            new ConsumerConfig { BootstrapServers = address, GroupId = "readers", EnablePartitionEof = true }).Build();
        using IAdminClient admin = new DependentAdminClientBuilder(consumer.Handle).Build();
        // The program makes it.
        await UntilAsync(() => admin.GetMetadata(Wait.Timeout).Topics.Exists(static topic => topic.Topic == "numbers"));
        await UntilAsync(() => consumer.QueryWatermarkOffsets(new TopicPartition("numbers", 0), Wait.Timeout).High.Value > 0);
        await NumberProcess.KillAsync(first);
        await RunToEndAsync("kafka", address, Count);

        // The mock makes topics with four partitions.
        consumer.Assign(Enumerable.Range(0, 4).Select(partition => new TopicPartitionOffset("numbers", partition, 0)));
        Dictionary<int, List<long>> read = Enumerable.Range(0, 4).ToDictionary(partition => partition, _ => new List<long>());
        for (int ends = 0; ends < 4;)
        {
            ConsumeResult<Ignore, Ignore> result = consumer.Consume(Wait.Timeout);
            ends += result.IsPartitionEOF ? 1 : 0;
            if (!result.IsPartitionEOF)
            {
                read[result.Partition].Add(
                    NumberOf(System.Text.Encoding.ASCII.GetString(result.Message.Headers.GetLastBytes(DurableProducer.EntryHeader))));
            }
        }

        consumer.Close();
        read.Values.ShouldAllBe(numbers => numbers.SequenceEqual(numbers.Order()));
        read.Values.SelectMany(static numbers => numbers).Order()
            .ShouldBe(Enumerable.Range(0, Count).Select(static number => (long)number));
        await NumberProcess.KillAsync(brokers);
    }

    private static long NumberOf(string header) => long.Parse(header.Split(':')[1], System.Globalization.CultureInfo.InvariantCulture);

    private static async Task<List<LogEntry>> ReadAsync(WalrusCluster cluster, string topic, int partition = 0)
    {
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.BootstrapServers });
        List<LogEntry> read = [];
        await foreach (LogEntry entry in client.ReadAsync(topic, ReadFrom.Start, new ReadOptions { Partition = partition }))
        {
            read.Add(entry);
        }

        return read;
    }

    private static async Task UntilAsync(Func<bool> isSo)
    {
        using CancellationTokenSource patience = new(Wait.Timeout);
        using PeriodicTimer look = new(TimeSpan.FromMilliseconds(10));
        while (!isSo())
        {
            await look.WaitForNextTickAsync(patience.Token);
        }
    }

    /// <summary>In turn the program and the broker die; what the program has put by then must not be lost, nor come twice.</summary>
    private async Task KillAsync(string protocol, int count, int kills)
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        Random chance = new(kills);
        for (int kill = 0; kill < kills; kill++)
        {
            (Process program, _) =
                await NumberProcess.StartAsync(_folder.Path, protocol, cluster.AddressOf(1), _folder.File("outbox"), $"{count}");
            using PeriodicTimer moment = new(TimeSpan.FromMilliseconds(chance.Next(20, 600)));
            _ = await moment.WaitForNextTickAsync();
            if (kill % 2 == 0)
            {
                cluster.Kill(1);
                _ = await moment.WaitForNextTickAsync();
            }

            await NumberProcess.KillAsync(program);
            await (kill % 2 == 0 ? cluster.RestartAsync(1) : Task.CompletedTask);
        }

        await RunToEndAsync(protocol, cluster.AddressOf(1), count);
        List<long> arrived =
        [
            .. (await ReadAsync(cluster, "numbers")).Select(static entry => NumberOf(entry.Data.FindHeader(DurableProducer.EntryHeader)!)),
        ];
        Faults(arrived, count).ShouldBeEmpty();
    }

    /// <summary>What is wrong with the numbers that arrived: a hundred thousand of them say nothing to a reader.</summary>
    private static IEnumerable<string> Faults(List<long> arrived, int count)
    {
        long next = 0;
        for (int at = 0; at < arrived.Count; next = Math.Max(next, arrived[at] + 1), at++)
        {
            if (arrived[at] != next)
            {
                yield return $"at {at}: {arrived[at]} in place of {next}";
            }
        }

        if (next != count)
        {
            yield return $"{count - next} are missing at the end";
        }
    }

    private async Task RunToEndAsync(string protocol, string address, int count)
    {
        (Process program, string said) =
            await NumberProcess.StartAsync(_folder.Path, protocol, address, _folder.File("outbox"), $"{count}");
        said.ShouldBe("begins");
        (await program.StandardOutput.ReadLineAsync().WaitAsync(Wait.Timeout)).ShouldBe("ends");
        await program.WaitForExitAsync().WaitAsync(Wait.Timeout);
        program.Dispose();
    }
}
