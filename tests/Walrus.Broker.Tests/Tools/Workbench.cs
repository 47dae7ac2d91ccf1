using System.Collections.Concurrent;
using System.Text;
using Confluent.Kafka;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Tools;

/// <summary>A test cluster with its tools and its audit log. Single quotes in files and input stand for double quotes.</summary>
internal sealed class Workbench : IAsyncDisposable
{
    private readonly AuditLines _audit;

    private Workbench(WalrusCluster cluster, AuditLines audit)
    {
        (Cluster, _audit) = (cluster, audit);
        Client = new WalrusClient(new WalrusClientOptions { Address = cluster.AddressOf(1) });
    }

    public WalrusCluster Cluster { get; }

    public WalrusClient Client { get; }

    public TempDirectory Folder { get; } = new();

    public WalrusTestKit Kit => Cluster.TestKit;

    public static async Task<Workbench> StartAsync(WalrusBrokerOptions? options = null, int nodes = 1)
    {
        AuditLines audit = new();
        options = (options ?? new()) with { SchemaRegistry = true, LoggerFactory = audit };
        return new Workbench(await WalrusCluster.StartAsync(options, nodes), audit);
    }

    /// <summary>Returns the audit lines since the last call.</summary>
    public string[] TakeAudit()
    {
        string[] lines = [.. _audit.Lines];
        _audit.Lines.Clear();
        return lines;
    }

    public void Write(string file, string text, Encoding? encoding = null) =>
        File.WriteAllText(Folder.File(file), text.Replace('\'', '"'), encoding ?? Encoding.UTF8);

    /// <summary>Runs the CLI, checks its exit code, and returns both outputs. <c>~/</c> is <see cref="Folder"/>.</summary>
    public async Task<string> CliAsync(string command, string input = "", int code = 0)
    {
        IEnumerable<string> words = command.Split(' ').Select(word => word is ['~', '/', .. var file] ? Folder.File(file) : word);
        (int actual, string output, string errors) =
            await WalrusCli.EndAsync(Encoding.UTF8.GetBytes(input.Replace('\'', '"')), [.. words, "--addr", Cluster.AddressOf(1)]);
        actual.ShouldBe(code, errors);
        return (output + errors).ReplaceLineEndings("\n").Replace('"', '\'').TrimEnd();
    }

    /// <summary>Produces one record in a transaction, and leaves the transaction open.</summary>
    public async Task<IProducer<Null, string>> OpenTransactionAsync(string id, string topic)
    {
        ProducerConfig config = new() { BootstrapServers = Cluster.BootstrapServers, TransactionalId = id, TransactionTimeoutMs = 600_000 };
        IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        await Task.Run(() => producer.InitTransactions(Wait.Timeout));
        producer.BeginTransaction();
        await producer.ProduceAsync(new TopicPartition(topic, 0), new() { Value = "open" });
        return producer;
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
        _audit.Dispose();
        Folder.Dispose();
    }

    private sealed class AuditLines : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) =>
            categoryName.StartsWith("Walrus.Audit", StringComparison.Ordinal) ? this : NullLogger.Instance;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Lines.Enqueue(formatter(state, exception).Replace(" at 127.0.0.1", "", StringComparison.Ordinal));

        public IDisposable? BeginScope<T>(T state)
            where T : notnull => null;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
