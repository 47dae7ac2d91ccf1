using System.Diagnostics;
using System.Globalization;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;
using Walrus.Benchmarks.Kafka.Comparison.Clients;
using Walrus.Client;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>queue-workers</c>: new groups drain the same backlog of JSON records, with 1,000 keys on one partition.</summary>
internal sealed class WorkerBench(BrokerCluster cluster, WalrusConnection walrus, ComparisonOptions options, CancellationToken token)
{
    private const string JavaClass = "ShareClient";
    private const string Topic = "orders";
    private const int Keys = 1_000;

    // As in ShareClient.java, the first sixth of each pass is not measured.
    private const int Records = 600_000;

    private static readonly TimeSpan HandlerTime = TimeSpan.FromMilliseconds(10);

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, 1, options, token);
        await using WalrusConnection walrus = new(cluster.Servers);
        WorkerBench bench = new(cluster, walrus, options, token);
        await bench.ProduceAsync();

        // The client does not prefetch from an older broker, so the builds are compared without prefetch.
        QueueOptions wide = new() { Concurrency = 1_000, MaxPrefetch = 0 };
        _ = await bench.DrainAsync(wide, Records);
        if (options.Clients.Contains(ComparisonOptions.Java))
        {
            results.Add(broker, "empty handler, Java", await bench.DrainWithJavaAsync());
        }

        results.Add(broker, "empty handler, 1,000 at once", await bench.DrainAsync(wide, Records));
        if (broker == ComparisonOptions.ThisBuild)
        {
            results.Add(broker, "empty handler", await bench.DrainAsync(new(), Records));
            results.Add(broker, "empty handler, ordered", await bench.DrainAsync(new() { OrderByKey = true }, Records));
            foreach (int workers in (int[])[1, 64])
            {
                QueueOptions queue = new() { OrderByKey = true, Concurrency = workers };
                int records = Math.Min(Records, workers * (int)(options.Time / HandlerTime));
                results.Add(broker, $"10 ms handler, ordered, {workers} at once", await bench.DrainAsync(queue, records, HandlerTime));
            }
        }
    }

    private async Task ProduceAsync()
    {
        string note = new('x', 50);
        foreach (int[] ids in Enumerable.Range(0, Records).Chunk(10_000))
        {
            await walrus.Producer.ProduceBatchAsync(
                Topic, ids.Select(id => new ProducerRecord<Order>($"{id % Keys}", new(id, $"customer-{id % Keys}", note))), token);
        }
    }

    private async Task<Figure[]> DrainAsync(QueueOptions queue, int records, TimeSpan handlerTime = default)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        stop.CancelAfter(options.Timeout);
        (int count, int unmeasured, Stopwatch watch, TimeSpan cpu) = (0, records / 6, new(), cluster.ProcessorTime);
        await walrus.Consumer.ProcessAsync<Order>(Topic, $"{Guid.NewGuid():N}", HandleAsync, queue, stop.Token);
        return count < records ? throw new TimeoutException($"The workers processed only {count} of {records} records.") :
        [
            new("records/s", (records - unmeasured) / watch.Elapsed.TotalSeconds),
            new("broker µs/record", (cluster.ProcessorTime - cpu).TotalMicroseconds / count),
        ];

        async Task HandleAsync(QueueRecord<Order> record, CancellationToken abort)
        {
            await Task.Delay(handlerTime, abort);
            int done = Interlocked.Increment(ref count);
            if (done == unmeasured)
            {
                watch.Start();
            }
            else if (done == records)
            {
                watch.Stop();
                await stop.CancelAsync();
            }
        }
    }

    /// <summary>Makes two passes, and measures the second.</summary>
    private async Task<Figure> DrainWithJavaAsync()
    {
        await ClientProcess.CompileJavaAsync(JavaClass, options, token);
        await using ChildProcess java =
            JavaProcess.Start(options, ["-Xmx512m", "-Dbacklog.exists=true", JavaClass, cluster.Servers, Topic, "1", "1"]);
        Finished end = await java.FinishAsync(options.Timeout * 2).WaitAsync(token);
        return end.ExitCode == 0
            ? new Figure("records/s", double.Parse(end.Output.Split('\n')[1], CultureInfo.InvariantCulture))
            : throw new InvalidOperationException($"The share consumer failed.\n{end.Errors}");
    }

    private sealed record Order(int Id, string Customer, string Note);
}
