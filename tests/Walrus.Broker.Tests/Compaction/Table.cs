using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests.Compaction;

/// <summary>Writes and reads a compacted topic. Records are written as <c>key=value</c>, or as <c>key</c> for a tombstone.</summary>
internal static class Table
{
    public const string Topic = "table";

    public static WalrusClient Connect(string address) => new(new WalrusClientOptions { Address = address });

    public static Task CreateTableAsync(this WalrusClient client, params string[] settings) => client.CreateTopicAsync(
        Topic,
        settings: settings.Prepend("cleanup.policy=compact").Select(static setting => setting.Split('='))
            .Aggregate(new SettingsPatch(), static (patch, setting) => patch.WithConfig(setting[0], setting[1])));

    public static async Task WriteAsync(this WalrusClient client, params string[] records)
    {
        foreach (string[] record in records.Select(static record => record.Split('=')))
        {
            EntryData entry = new()
            {
                Key = Encoding.UTF8.GetBytes(record[0]),
                Value = record is [_, var value] ? Encoding.UTF8.GetBytes(value) : default(ReadOnlyMemory<byte>?),
            };
            await client.PutAsync(Topic, entry);
        }
    }

    public static async Task CompactAsync(this WalrusClient client)
    {
        long end = (await client.CompactTopicAsync(Topic))[0].End;
        await client.WaitForAsync(partition => partition.Compaction!.CleanEnd >= end);
    }

    public static Task WaitForAsync(this WalrusClient client, Func<DescribedPartitionDocument, bool> condition) =>
        Wait.UntilAsync(
            async () => condition((await client.DescribeAsync(Topic)).Partitions[0]), "the partition meets the condition", static () => "");

    /// <summary>Returns the first scan that succeeds. After a restart, a node is unavailable until it has caught up.</summary>
    public static async Task<List<string>> ScanAfterRestartAsync(this WalrusClient client)
    {
        List<string>? records = null;
        await Wait.UntilAsync(async () =>
        {
            try
            {
                records = await client.ScanAsync();
            }
            catch (WalrusException failure) when (failure.IsTransient)
            {
                return false;
            }

            return true;
        });
        return records!;
    }

    /// <summary>Returns the records as <c>offset:key=value</c>.</summary>
    public static async Task<List<string>> ScanAsync(this WalrusClient client) =>
        await client.ReadAsync(Topic, ReadFrom.Start).Select(Format).ToListAsync();

    public static string Format(LogEntry entry) =>
        Format(entry.Offset, entry.Data.Key is { } key ? Encoding.UTF8.GetString(key.Span) : null, entry.Data.Text);

    /// <summary>Reads with a Kafka consumer until it reports the end of the partition.</summary>
    public static List<string> Consume(string address, long from)
    {
        ConsumerConfig config = new() { BootstrapServers = address, GroupId = "scan", EnablePartitionEof = true, CheckCrcs = true };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, from));
        List<string> records = [];
        while (consumer.Consume(Wait.Timeout).ShouldNotBeNull() is { IsPartitionEOF: false } record)
        {
            records.Add(Format(record.Offset, record.Message.Key, record.Message.Value));
        }

        return records;
    }

    private static string Format(long offset, string? key, string? value) => value is null ? $"{offset}:{key}" : $"{offset}:{key}={value}";
}
