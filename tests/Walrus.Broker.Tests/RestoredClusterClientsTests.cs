using Confluent.Kafka;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

/// <summary>
/// A restored broker takes the address of a lost one, whose clients have read further than the backup goes. None of them waits for ever at
/// a place that is not there.
/// </summary>
public sealed class RestoredClusterClientsTests : IDisposable
{
    private const string Topic = "orders";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Clients_OfTheOldBroker_NoticeThatTheTopicIsAnotherOne()
    {
        WalrusBrokerOptions place = new() { Port = FreePorts.Next() };
        WalrusBrokerOptions restored = new() { DataDirectory = _folder.File("restored") };
        await using WalrusClient client = new(new WalrusClientOptions { Address = $"127.0.0.1:{place.Port}" });
        await using IAsyncEnumerator<LogEntry> reader =
            client.ReadAsync(Topic, ReadFrom.Start, new ReadOptions { Follow = true, RetryFor = Wait.Timeout }).GetAsyncEnumerator();
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig
            {
                BootstrapServers = $"127.0.0.1:{place.Port}",
                GroupId = "reader",
                AutoOffsetReset = AutoOffsetReset.Earliest,
                EnablePartitionEof = true,
                ReconnectBackoffMaxMs = 200,
            }).Build();
        await using (WalrusBroker lost = await WalrusBroker.StartAsync(place))
        {
            await client.RegisterAsync(Topic);
            await client.PutAsync(Topic, "saved");
            await WalrusCli.RunAsync("backup", _folder.File("backups"), "--addr", lost.Address);
            await client.PutAsync(Topic, "lost");
            consumer.Assign(new TopicPartitionOffset(Topic, 0, Confluent.Kafka.Offset.Beginning));
            foreach (string text in new[] { "saved", "lost" })
            {
                (await reader.MoveNextAsync()).ShouldBeTrue();
                consumer.Consume(Wait.Timeout).Message.Value.ShouldBe(text);
            }

            await using WalrusBroker next = await WalrusBroker.StartAsync(restored);
            await WalrusCli.RunAsync("restore", _folder.File("backups"), Topic, "--addr", next.Address);
        }

        await using WalrusBroker successor = await WalrusBroker.StartAsync(restored with { Port = place.Port });

        await Should.ThrowAsync<UnknownTopicException>(() => reader.MoveNextAsync().AsTask().WaitAsync(Wait.Timeout));
        await using WalrusClient writer = new(new WalrusClientOptions { Address = successor.Address });
        while (consumer.Consume(Wait.Timeout).ShouldNotBeNull() is not { IsPartitionEOF: true, Offset.Value: 1 })
        {
            // The consumer finds out by the leader epoch that the log is shorter, and goes back to its end.
        }

        await writer.PutAsync(Topic, "new");
        consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("new");
    }
}
