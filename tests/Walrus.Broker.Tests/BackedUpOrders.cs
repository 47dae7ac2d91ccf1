using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests;

/// <summary>The contents of the backups in the folder <c>Backups</c>. <c>eng/release-stores</c> writes them through each release.</summary>
internal static class BackedUpOrders
{
    public const string Topic = "orders";
    public const string Group = "billing";
    public const int Entries = 20;

    private static readonly TopicPartition Partition = new(Topic, 0);

    public static EntryData EntryOf(int number) => new()
    {
        Value = number == 10 ? null : Encoding.UTF8.GetBytes($"order {number}"),
        Key = number == 11 ? null : new byte[] { 0xFF, (byte)number },
        Headers = [new("trace", new byte[] { 1, 2 }), new("trace", null)],
        Time = DateTimeOffset.UnixEpoch.AddDays(number),
    };

    public static async Task FillAsync(WalrusClient client)
    {
        await client.RegisterAsync(Topic);
        await client.ConfigureAsync(Topic, new SettingsPatch { RetentionAge = new SettingChange<TimeSpan>(TimeSpan.FromHours(1)) });
        for (int number = 0; number < Entries; number++)
        {
            await client.PutAsync(Topic, EntryOf(number));
        }
    }

    /// <summary>The topic begins at 3, the shared cursor stands at 5, a Kafka group at 7, and ours has done with 4, 6 and 8.</summary>
    public static async Task MoveConsumersAsync(WalrusClient client, string address)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = address }).Build();
        await admin.DeleteRecordsAsync([new TopicPartitionOffset(Partition, 3)]);
        await client.GetAsync(Topic);
        await client.GetAsync(Topic);
        IReadOnlyList<Delivery> received = await client.ReceiveBatchAsync(Topic, Group, 6);
        foreach (Delivery even in received.Where(static entry => entry.Offset % 2 == 0))
        {
            (await even.AckAsync()).ShouldBeTrue();
        }

        using IConsumer<Ignore, Ignore> consumer = Consumer(address);
        consumer.Commit([new TopicPartitionOffset(Partition, 7)]);
    }

    public static long Committed(string address)
    {
        using IConsumer<Ignore, Ignore> consumer = Consumer(address);
        return consumer.Committed([Partition], Wait.Timeout).ShouldHaveSingleItem().Offset.Value;
    }

    private static IConsumer<Ignore, Ignore> Consumer(string address) =>
        new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig { BootstrapServers = address, GroupId = Group }).Build();
}
