using Confluent.Kafka;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>Reads back the records and offsets that were acknowledged to a client.</summary>
internal static class LossCheck
{
    /// <summary>Describes the first loss, duplicate or reordering. Returns null if there is none.</summary>
    public static string? FindProblem(FaultLoad load, ClientHistory history, TimeSpan timeout)
    {
        ConsumerConfig config = new()
        {
            BootstrapServers = load.Servers, GroupId = load.ReaderGroup, EnableAutoCommit = false,
            IsolationLevel = IsolationLevel.ReadCommitted,
        };
        using IConsumer<Null, long> consumer = new ConsumerBuilder<Null, long>(config).SetLogHandler(static (_, _) => { }).Build();
        long[] consumed = history.Counts(Work.Group);
        if (consumer.Committed(PartitionsOf(load.Input), timeout).Find(one => one.Offset.Value < consumed[one.Partition]) is { } behind)
        {
            return $"group {load.ReaderGroup} is at {behind}, but offset {consumed[behind.Partition]} was acknowledged";
        }

        return CheckRecords(consumer, load.Input, history.Counts(Work.Write), timeout)
            ?? CheckRecords(consumer, load.Output, history.Counts(Work.Transaction), timeout);
    }

    private static string? CheckRecords(IConsumer<Null, long> consumer, string topic, long[] acknowledged, TimeSpan timeout)
    {
        long[] read = new long[acknowledged.Length];
        consumer.Assign(PartitionsOf(topic).Select(static partition => new TopicPartitionOffset(partition, 0)));
        while (read.Zip(acknowledged).Any(static counts => counts.First < counts.Second))
        {
            if (consumer.Consume(timeout) is not { } record)
            {
                return $"{topic} has {string.Join(", ", read)} records, but {string.Join(", ", acknowledged)} were acknowledged";
            }

            long expected = read[record.Partition]++;
            if (record.Message.Value != expected)
            {
                return $"{record.TopicPartitionOffset} has the number {record.Message.Value} instead of {expected}";
            }
        }

        return null;
    }

    private static IEnumerable<TopicPartition> PartitionsOf(string topic) =>
        Enumerable.Range(0, FaultCluster.Partitions).Select(partition => new TopicPartition(topic, partition));
}
