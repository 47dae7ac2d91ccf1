using System.Collections.Concurrent;
using System.Diagnostics;
using Confluent.Kafka;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>Sends 200 small records a second, and measures their acknowledgements.</summary>
internal sealed class LatencyProbe(IProducer<byte[], byte[]> producer, TimeSpan timeout)
{
    public const string Topic = "probes";

    private const int ValueBytes = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    /// <summary>Runs until <paramref name="work"/> completes. Returns milliseconds.</summary>
    public async Task<(double Median, double P99, double Max)> MeasureAsync(Task work)
    {
        ConcurrentBag<double> latencies = [];
        using PeriodicTimer timer = new(Interval);
        int sent = 0;
        do
        {
            long start = Stopwatch.GetTimestamp();
            producer.Produce(Topic, new() { Value = new byte[ValueBytes] }, report =>
            {
                if (!report.Error.IsError)
                {
                    latencies.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
                }
            });
            sent++;
        }
        while (!work.IsCompleted && await timer.WaitForNextTickAsync());

        await work;
        producer.Flush(timeout);
        double[] sorted = [.. latencies.Order()];
        return sorted.Length == sent
            ? (sorted[sent / 2], sorted[sent * 99 / 100], sorted[^1])
            : throw new InvalidOperationException($"Only {sorted.Length} of {sent} probe records were acknowledged.");
    }
}
