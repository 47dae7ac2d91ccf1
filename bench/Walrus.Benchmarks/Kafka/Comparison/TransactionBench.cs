using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>kafka-transactions</c>: each producer commits ten 100-byte records over four partitions, in a loop.</summary>
internal static class TransactionBench
{
    private const string Topic = "out";
    private const int Partitions = 4;
    private const int Records = 10;

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        foreach (int nodes in (int[])[1, 3])
        {
            await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, nodes, options, token);
            await cluster.CreateTopicAsync(Topic, Partitions, token);
            foreach ((int producers, TimeSpan warmUp) in ((int, TimeSpan)[])[(16, options.WarmUp * (1 + nodes)), (1, options.RampUp)])
            {
                long began = Stopwatch.GetTimestamp();
                List<double>[] latencies = await Task.WhenAll(Enumerable.Range(0, producers).Select(number => Task.Factory.StartNew(
                    () => Run(cluster.Servers, $"{producers}-{number}", began, warmUp, options), token, TaskCreationOptions.LongRunning,
                    TaskScheduler.Default)));
                double[] all = [.. latencies.SelectMany(static own => own).Order()];
                string row = $"{nodes} nodes, {producers} producers";
                results.Add(broker, row, new Figure("transactions per second", all.Length / options.Time.TotalSeconds));
                results.Add(broker, row, new Figure("p50, ms", all.ElementAtOrDefault(all.Length / 2)));
                results.Add(broker, row, new Figure("p99, ms", all.ElementAtOrDefault(all.Length * 99 / 100)));
            }
        }
    }

    private static List<double> Run(string servers, string id, long began, TimeSpan warmUp, ComparisonOptions options)
    {
        ProducerConfig config = new() { BootstrapServers = servers, TransactionalId = id, LingerMs = 0, SocketNagleDisable = true };

        // If a background thread takes the delivery reports, each commit waits 10 ms for its next poll.
        config.EnableBackgroundPoll = false;
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).SetLogHandler(static (_, _) => { }).Build();
        producer.InitTransactions(options.Timeout);
        Message<Null, byte[]> message = new() { Value = new byte[100] };
        List<double> latencies = [];
        for (TimeSpan start; (start = Stopwatch.GetElapsedTime(began)) < warmUp + options.Time;)
        {
            producer.BeginTransaction();
            for (int record = 0; record < Records; record++)
            {
                producer.Produce(new TopicPartition(Topic, record % Partitions), message);
            }

            producer.CommitTransaction(options.Timeout);
            if (start >= warmUp)
            {
                latencies.Add((Stopwatch.GetElapsedTime(began) - start).TotalMilliseconds);
            }
        }

        return latencies;
    }
}
