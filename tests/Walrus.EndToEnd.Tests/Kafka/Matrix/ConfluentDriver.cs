using System.Collections.Concurrent;
using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Runs Confluent.Kafka in the test's process.</summary>
internal sealed class ConfluentDriver : ClientDriver
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _log = new();
    private readonly List<Task> _consumers = [];
    private IProducer<Null, string>? _producer;
    private string _topic = "";

    public ConfluentDriver() => Version = Library.VersionString;

    public override string Log => string.Join('\n', _log);

    public override void Read(string id, string servers, string topic, long offset) =>
        Consume(id, servers, commits: false, consumer => consumer.Assign(new TopicPartitionOffset(topic, 0, offset)));

    public override void Follow(string id, string servers, string topic) =>
        Consume(id, servers, commits: true, consumer => consumer.Subscribe(topic));

    public override void Open(string servers, string topic)
    {
        _topic = topic;
        _producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true })
            .SetLogHandler((_, line) => _log.Enqueue(line.Message)).Build();
    }

    public override void Send(int partition, int number) => _producer!.Produce(
        new TopicPartition(_topic, partition),
        new() { Value = $"{number}" },
        report => Results.Enqueue(new(partition, number, report.Offset, report.Error.IsError ? report.Error.Reason : null)));

    public override async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_consumers);
        _producer?.Dispose();
        _stop.Dispose();
    }

    private void Consume(string id, string servers, bool commits, Action<IConsumer<string?, string?>> start)
    {
        ConsumerConfig config = new()
        {
            BootstrapServers = servers,
            GroupId = id,
            EnableAutoCommit = commits,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            SessionTimeoutMs = 10_000,
        };
        _consumers.Add(Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));

        void Run()
        {
            using IConsumer<string?, string?> consumer =
                new ConsumerBuilder<string?, string?>(config).SetLogHandler((_, line) => _log.Enqueue(line.Message)).Build();
            start(consumer);
            while (!_stop.IsCancellationRequested)
            {
                try
                {
                    if (consumer.Consume(TimeSpan.FromMilliseconds(200)) is { } read)
                    {
                        DeliveredBy(id).Enqueue(ClientRecord.Of(read.TopicPartitionOffset, read.Message));
                    }
                }
                catch (ConsumeException error)
                {
                    // Kafka too can fail an OffsetFetch when its coordinator moves. A consumer that stops shows in its records.
                    _log.Enqueue($"{id}: {error.Message}");
                }
            }
        }
    }
}
