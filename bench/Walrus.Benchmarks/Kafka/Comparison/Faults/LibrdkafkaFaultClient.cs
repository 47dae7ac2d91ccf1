using System.Diagnostics;
using Confluent.Kafka;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>
/// Writes consecutive numbers to each partition, reads them in a KIP-848 group, and copies them exactly once in a classic group. It runs
/// until it is killed. <c>FaultClient.java</c> does the same.
/// </summary>
internal sealed class LibrdkafkaFaultClient(FaultLoad load, TextWriter history)
{
    public const string Command = "fault-client";

    /// <summary>The default of Kafka Streams. It is short enough for a long outage to abort a transaction.</summary>
    private const int TransactionTimeoutMs = 10_000;

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CommitInterval = TimeSpan.FromMilliseconds(200);

    public static async Task<int> RunAsync(FaultLoad load)
    {
        await using StreamWriter file = new(load.HistoryFile, append: true) { AutoFlush = true };
        LibrdkafkaFaultClient client = new(load, TextWriter.Synchronized(file));
        new Thread(client.Read).Start();
        new Thread(client.Copy).Start();
        await client.WriteAsync();
        return 0;
    }

    private static void Report(Work work, Error error) => Console.Error.WriteLine($"{DateTimeOffset.UtcNow:O} {work}: {error.Reason}");

    private static List<ConsumeResult<Null, long>> Poll(IConsumer<Null, long> consumer)
    {
        List<ConsumeResult<Null, long>> records = [consumer.Consume()];
        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < CommitInterval;)
        {
            if (consumer.Consume(WriteInterval) is { } record)
            {
                records.Add(record);
            }
        }

        return records;
    }

    private static List<TopicPartitionOffset> NextOffsets(List<ConsumeResult<Null, long>> records) =>
        [.. records.GroupBy(static one => one.TopicPartition, static (key, all) => new TopicPartitionOffset(key, all.Last().Offset + 1))];

    private async Task WriteAsync()
    {
        ProducerConfig config = new() { BootstrapServers = load.Servers, EnableIdempotence = true };
        using IProducer<Null, long> producer = new ProducerBuilder<Null, long>(config).Build();
        using PeriodicTimer timer = new(WriteInterval);
        for (long number = 0; await timer.WaitForNextTickAsync(); number++)
        {
            long began = Stopwatch.GetTimestamp();
            for (int partition = 0; partition < FaultCluster.Partitions; partition++)
            {
                producer.Produce(new TopicPartition(load.Input, partition), new() { Value = number }, report => OnDelivery(report, began));
            }
        }
    }

    private void OnDelivery(DeliveryReport<Null, long> report, long began)
    {
        if (report.Error.IsError)
        {
            Report(Work.Write, report.Error);
            return;
        }

        Record(Work.Write, report.Partition, report.Value + 1, began);
    }

    private void Read()
    {
        using IConsumer<Null, long> consumer = Subscribe(load.ReaderGroup, GroupProtocol.Consumer);
        while (true)
        {
            try
            {
                List<TopicPartitionOffset> offsets = NextOffsets(Poll(consumer));
                long began = Stopwatch.GetTimestamp();
                consumer.Commit(offsets);
                offsets.ForEach(next => Record(Work.Group, next.Partition, next.Offset, began));
            }
            catch (KafkaException failure) when (!failure.Error.IsFatal)
            {
                Report(Work.Group, failure.Error);
            }
        }
    }

    /// <summary>After an error that an abort does not resolve, new clients continue from the committed offsets.</summary>
    private void Copy()
    {
        ProducerConfig config = new()
        {
            BootstrapServers = load.Servers, TransactionalId = load.TransactionalId, TransactionTimeoutMs = TransactionTimeoutMs,
        };
        while (true)
        {
            using IProducer<Null, long> producer = new ProducerBuilder<Null, long>(config).Build();
            using IConsumer<Null, long> consumer = Subscribe(load.CopierGroup, GroupProtocol.Classic);
            try
            {
                producer.InitTransactions(Timeout.InfiniteTimeSpan);
                while (true)
                {
                    CopyBatch(producer, consumer);
                }
            }
            catch (KafkaException failure)
            {
                Report(Work.Transaction, failure.Error);
                consumer.Close();
            }
        }
    }

    private void CopyBatch(IProducer<Null, long> producer, IConsumer<Null, long> consumer)
    {
        ConsumeResult<Null, long> first = consumer.Consume();
        IConsumerGroupMetadata generation = consumer.ConsumerGroupMetadata; // The broker then rejects a batch that spans a rebalance.
        List<ConsumeResult<Null, long>> records = [first, .. Poll(consumer)];
        List<TopicPartitionOffset> offsets = NextOffsets(records);
        long began = Stopwatch.GetTimestamp();
        try
        {
            producer.BeginTransaction();
            records.ForEach(record => producer.Produce(new TopicPartition(load.Output, record.Partition), record.Message));
            producer.SendOffsetsToTransaction(offsets, generation, Timeout.InfiniteTimeSpan);
            producer.CommitTransaction();
            offsets.ForEach(next => Record(Work.Transaction, next.Partition, next.Offset, began));
        }
        catch (KafkaTxnRequiresAbortException failure)
        {
            Report(Work.Transaction, failure.Error);
            producer.AbortTransaction();
            foreach (ConsumeResult<Null, long> oldest in records.DistinctBy(static record => record.Partition))
            {
                consumer.Seek(oldest.TopicPartitionOffset);
            }
        }
    }

    private IConsumer<Null, long> Subscribe(string group, GroupProtocol protocol)
    {
        IConsumer<Null, long> consumer = new ConsumerBuilder<Null, long>(new ConsumerConfig
        {
            BootstrapServers = load.Servers, GroupId = group, GroupProtocol = protocol, EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        }).Build();
        consumer.Subscribe(load.Input);
        return consumer;
    }

    private void Record(Work work, int partition, long count, long began) =>
        history.WriteLine(new Acknowledgement(work, partition, count, DateTimeOffset.UtcNow, Stopwatch.GetElapsedTime(began)));
}
