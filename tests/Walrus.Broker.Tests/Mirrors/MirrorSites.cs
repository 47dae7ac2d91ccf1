using System.Text;
using Confluent.Kafka;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Mirrors;

/// <summary>A source broker with the topic "orders", and an empty target.</summary>
internal sealed class MirrorSites(WalrusBroker source, WalrusBroker target) : IAsyncDisposable
{
    public const string Topic = "orders";

    public WalrusBroker Source => source;

    public WalrusBroker Target => target;

    public static async Task<MirrorSites> StartAsync()
    {
        WalrusBrokerOptions options = new() { SchemaRegistry = true, CreateLogsTopic = false };
        return new(await WalrusBroker.StartAsync(options with { Topics = [new(Topic)] }), await WalrusBroker.StartAsync(options));
    }

    /// <summary>Runs CLI commands, one per line.</summary>
    public static Task<string> AdministerAsync(WalrusBroker broker, string script) =>
        WalrusCli.RunAsync(Encoding.UTF8.GetBytes(script), ["--addr", broker.Address]);

    public static IProducer<string?, string?> Producer(WalrusBroker broker, string? transactionalId = null) =>
        new ProducerBuilder<string?, string?>(
            new ProducerConfig { BootstrapServers = broker.Address, TransactionalId = transactionalId, MessageMaxBytes = 8_000_000 })
            .SetLogHandler(static (_, _) => { }).Build();

    public static IConsumer<string?, string?> Consumer(WalrusBroker broker) => new ConsumerBuilder<string?, string?>(
        new ConsumerConfig { BootstrapServers = broker.Address, GroupId = "billing", EnablePartitionEof = true, EnableAutoCommit = false })
        .Build();

    /// <summary>Describes each committed record, and then the end offset.</summary>
    public static List<string> Read(WalrusBroker broker, string topic = Topic)
    {
        using IConsumer<string?, string?> consumer = Consumer(broker);
        consumer.Assign(new TopicPartitionOffset(topic, 0, Confluent.Kafka.Offset.Beginning));
        List<string> records = [];
        ConsumeResult<string?, string?> read;
        while ((read = consumer.Consume(Wait.Timeout)) is { IsPartitionEOF: false, Message: var one })
        {
            records.Add($"{read.Offset} {one.Timestamp.Type} {one.Timestamp.UnixTimestampMs} {one.Key ?? "null"}={one.Value ?? "null"} "
                + string.Join(',', one.Headers.Select(static header => $"{header.Key}:{header.GetValueBytes()?.Length}")));
        }

        return [.. records, $"end {read.Offset}"];
    }

    public ChildProcess Start(string verb, params string[] arguments) => ChildProcess.Start(
        BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), CommandOf(verb, arguments), Path.GetTempPath());

    /// <summary>Returns both outputs of a mirror command.</summary>
    public async Task<string> RunAsync(int exitCode, string verb, params string[] arguments)
    {
        (int code, string output, string errors) = await WalrusCli.EndAsync(default, CommandOf(verb, arguments)).Soon();
        code.ShouldBe(exitCode, output + errors);
        return $"{output.TrimEnd()}\n{errors}".Trim();
    }

    /// <summary>Runs a mirror of all topics until it has caught up, and kills it.</summary>
    public async Task CatchUpAsync(string topics = "*")
    {
        await using ChildProcess run = Start("run", topics);
        await run.Errors.FindAsync(static line => line == "caught up");
    }

    public async ValueTask DisposeAsync()
    {
        await source.DisposeAsync();
        await target.DisposeAsync();
    }

    private string[] CommandOf(string verb, string[] arguments) =>
        ["mirror", verb, source.Address, .. arguments, "--addr", target.Address, "--timeout", "1m"];
}
