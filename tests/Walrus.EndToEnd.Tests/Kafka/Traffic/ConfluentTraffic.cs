using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Traffic;

/// <summary>
/// Traffic by Confluent.Kafka with its defaults, in this process. An entry's key is its number, its value the time when it was due.
/// </summary>
internal sealed class ConfluentTraffic : KafkaTraffic
{
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly CancellationTokenSource _produced = new();
    private readonly CancellationTokenSource _consumed = new();
    private readonly ConcurrentQueue<string> _log = [];
    private readonly Task _producing;
    private readonly Task[] _consuming;

    public ConfluentTraffic(string servers, string topic, string? adminPassword = null)
        : this(Config(servers, adminPassword), topic, GroupProtocol.Classic, paddingBytes: 0)
    {
    }

    /// <summary><paramref name="paddingBytes"/> adds a header of random bytes to each record.</summary>
    public ConfluentTraffic(ClientConfig cluster, string topic, GroupProtocol protocol, int paddingBytes)
    {
        _producing = OnOwnThread(() => Produce(cluster, topic, paddingBytes));
        _consuming = [.. Enumerable.Range(0, Members).Select(member => OnOwnThread(() => Consume(cluster, topic, protocol, member)))];
    }

    public override string Name => "Confluent.Kafka";

    public override string Log => string.Join('\n', _log);

    private TimeSpan Now => Stopwatch.GetElapsedTime(_began);

    public override async ValueTask DisposeAsync()
    {
        await _produced.CancelAsync();
        await _consumed.CancelAsync();
        await Task.WhenAll([_producing, .. _consuming]);
        _produced.Dispose();
        _consumed.Dispose();
    }

    protected override async Task StopProducingAsync()
    {
        await _produced.CancelAsync();
        await _producing;
    }

    private Task OnOwnThread(Action work) => Task.Factory.StartNew(
        () =>
        {
            try
            {
                work();
            }
            catch (KafkaException problem)
            {
                Ledger.Fail(problem.Message);
            }
            catch (OperationCanceledException)
            {
                // The run is over.
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static ClientConfig Config(string servers, string? password) => password is null ? new() { BootstrapServers = servers } : new()
    {
        BootstrapServers = servers,
        SecurityProtocol = SecurityProtocol.SaslPlaintext,
        SaslMechanism = SaslMechanism.ScramSha512,
        SaslUsername = "admin",
        SaslPassword = password,
    };

    private void Produce(ClientConfig cluster, string topic, int paddingBytes)
    {
        using IProducer<long, long> producer = new ProducerBuilder<long, long>(
            new ProducerConfig(cluster.ToDictionary()) { EnableIdempotence = true, Debug = "eos" })
            .SetLogHandler((_, line) => NoteOfProducer(line))
            .Build();
        TimeSpan due = Now;
        for (long number = 0;
            !_produced.Token.WaitHandle.WaitOne(TimeSpan.FromTicks(Math.Max(0, (due - Now).Ticks)));
            number++, due += Period)
        {
            for (int partition = 0; partition < Partitions; partition++)
            {
                Headers? padding = paddingBytes == 0 ? null : [new Header("padding", RandomNumberGenerator.GetBytes(paddingBytes))];
                producer.Produce(
                    new TopicPartition(topic, partition), new() { Key = number, Value = due.Ticks, Headers = padding }, Report);
            }
        }

        producer.Flush(_consumed.Token);
    }

    private void Report(DeliveryReport<long, long> report)
    {
        if (report.Error.IsError)
        {
            Ledger.Fail($"entry {report.Message.Key} of {report.TopicPartition} was not stored: {report.Error.Reason}");
        }
        else
        {
            Ledger.Acknowledged(report.Partition.Value, report.Message.Key, Now);
        }
    }

    private void Consume(ClientConfig cluster, string topic, GroupProtocol protocol, int member)
    {
        ConsumerConfig config =
            new(cluster.ToDictionary()) { GroupId = topic, GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest };
        using IConsumer<long, long> consumer = new ConsumerBuilder<long, long>(config)
            .SetLogHandler((_, line) => Note(line))
            .SetPartitionsAssignedHandler((own, partitions) =>
                Ledger.Assigned(member, own.MemberId, [.. partitions.Select(static place => place.Partition.Value)]))
            .SetPartitionsLostHandler((_, _) => Ledger.Fail($"member {member} lost its partitions"))
            .Build();
        consumer.Subscribe(topic);
        while (true)
        {
            ConsumeResult<long, long> entry = consumer.Consume(_consumed.Token);
            Ledger.Read(entry.Partition.Value, entry.Offset.Value, entry.Message.Key, TimeSpan.FromTicks(entry.Message.Value), Now);
        }
    }

    /// <summary>
    /// A new epoch stores twice whatever is in doubt at that moment, which is seldom anything: so the epoch itself is the fault.
    /// </summary>
    private void NoteOfProducer(LogMessage line)
    {
        Note(line);
        if (line.Message.Contains("bumped epoch", StringComparison.Ordinal))
        {
            Ledger.Fail($"the producer had to begin a new epoch: {line.Message}");
        }
    }

    private void Note(LogMessage line) => _log.Enqueue($"{Now} {line.Name} {line.Message}");
}
