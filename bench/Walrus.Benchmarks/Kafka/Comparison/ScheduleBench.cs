using System.Buffers.Binary;
using System.Text;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>kafka-schedule</c>: how late due records reach a consumer, behind a million distant ones.</summary>
internal sealed class ScheduleBench(
    IProducer<Null, byte[]> producer, IConsumer<Ignore, byte[]> consumer, ComparisonOptions options, CancellationToken token)
{
    private const string Target = "reminders";
    private const string Schedule = "reminders.later";
    private const int Distant = 1_000_000;
    private const int Burst = 100_000;
    private const int DayMs = 86_400_000;

    private int _pass;

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, 3, options with { HeapBytes = 768L << 20 }, token);
        await using WalrusConnection walrus = new(cluster.Servers);
        await cluster.CreateTopicAsync(Target, 1, token);
        await walrus.Admin.CreateScheduleAsync(Target, cancellationToken: token);
        ProducerConfig producing = new() { BootstrapServers = cluster.Servers, EnableIdempotence = true };
        ConsumerConfig consuming = new() { BootstrapServers = cluster.Servers, GroupId = "unused", EnableAutoCommit = false };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(producing).SetLogHandler(static (_, _) => { }).Build();
        using IConsumer<Ignore, byte[]> consumer =
            new ConsumerBuilder<Ignore, byte[]>(consuming).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(new TopicPartitionOffset(Target, 0, 0));
        ScheduleBench bench = new(producer, consumer, options, token);
        Random random = new(1);

        await bench.ProduceAsync(Distant, _ => DayMs + random.Next(DayMs));
        foreach ((TimeSpan time, bool isMeasured) in new[] { (options.WarmUp, false), (options.Time, true) })
        {
            int count = (int)time.TotalMilliseconds;
            await bench.ProduceAsync(count, _ => 2_000 + random.Next(count));
            long[] late = bench.Receive(count);
            if (isMeasured)
            {
                results.Add(broker, "1,000 due per second", new("p50 ms", late[count / 2]), new("p99 ms", late[count * 99 / 100]));
            }
        }

        await bench.ProduceAsync(Burst, static _ => 5_000);
        results.Add(broker, "burst of 100,000", new Figure("last record ms", bench.Receive(Burst)[^1]));
        results.Add(broker, "largest node", new Figure("anonymous MiB", cluster.LargestAnonymousBytes >> 20));

        await bench.ProduceAsync(1_500, static index => index * 10);
        await cluster.KillAsync((int)(await walrus.Admin.StateAsync(Schedule, token)).LeaderNode);
        results.Add(broker, "leader killed", new Figure("latest record ms", bench.Receive(1_500)[^1]));
    }

    /// <summary>Starts a pass. Each value has its due time, its pass and its index.</summary>
    private async Task ProduceAsync(int count, Func<int, int> delayMs)
    {
        (long start, int pass) = (Now, ++_pass);
        foreach (int[] chunk in Enumerable.Range(0, count).Chunk(20_000))
        {
            await Task.WhenAll(chunk.Select(index =>
            {
                (long due, byte[] value) = (start + delayMs(index), new byte[100]);
                BinaryPrimitives.WriteInt64LittleEndian(value, due);
                BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(8), pass);
                BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(12), index);
                Headers headers = [new Header(ScheduleNames.DeliverAtHeader, Encoding.ASCII.GetBytes($"{due}"))];
                return producer.ProduceAsync(Schedule, new() { Value = value, Headers = headers });
            })).WaitAsync(options.Timeout, token);
        }
    }

    /// <summary>Returns how late each record of the pass first arrived, in ascending order.</summary>
    private long[] Receive(int count)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(token);
        timeout.CancelAfter(options.Timeout);
        Dictionary<int, long> late = new(count);
        while (late.Count < count)
        {
            byte[] value = consumer.Consume(timeout.Token).Message.Value;
            long lateMs = Now - BinaryPrimitives.ReadInt64LittleEndian(value);
            if (lateMs < 0)
            {
                throw new InvalidOperationException($"A record arrived {-lateMs} ms early.");
            }

            if (BinaryPrimitives.ReadInt32LittleEndian(value.AsSpan(8)) == _pass)
            {
                late.TryAdd(BinaryPrimitives.ReadInt32LittleEndian(value.AsSpan(12)), lateMs);
            }
        }

        return [.. late.Values.Order()];
    }
}
