using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>One client that writes numbers to its own topic, and follows that topic in a group.</summary>
internal sealed class ClientTraffic(MatrixClient client, ClientDriver driver, string servers)
{
    public const int Partitions = 3;

    private const int Burst = 3;

    private readonly int[] _sent = new int[Partitions];
    private readonly List<string> _faults = [];
    private readonly List<string> _tolerated = [];

    public string Topic { get; } = string.Concat(client.Name.Where(char.IsAsciiLetter));

    public MatrixClient Client => client;

    public ClientDriver Driver => driver;

    /// <summary>What the client may not do. It takes no further part after the first step with a fault.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>What it did that it also does on Kafka.</summary>
    public IReadOnlyList<string> Tolerated => _tolerated;

    /// <summary>For each partition, the number of acknowledged records or of delivered ones, whichever is lower.</summary>
    public long[] Progress => [.. Enumerable.Range(0, Partitions).Select(partition => Math.Min(
        driver.Results.Count(result => result.Partition == partition && result.Error is null), DeliveredEnd(partition)))];

    public void Start()
    {
        driver.Follow(Topic, servers, Topic);
        driver.Open(servers, Topic);
    }

    public void SendBurst(int partition)
    {
        for (int sends = Math.Min(Burst, client.InFlightMax - InFlight(partition)); sends > 0; sends--)
        {
            driver.Send(partition, _sent[partition]++);
        }
    }

    /// <summary>Records a fault if the condition does not come true.</summary>
    public async Task<bool> ExpectAsync(string step, string description, Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(Wait.Timeout);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(250));
        while (!await condition())
        {
            if (timeout.IsCancellationRequested)
            {
                IEnumerable<string> partitions = Enumerable.Range(0, Partitions).Select(partition =>
                    $"{_sent[partition]} sent, {InFlight(partition)} in flight, delivered to offset {DeliveredEnd(partition)}");
                _faults.Add($"{step}: timed out waiting until {description}: {string.Join("; ", partitions)}");
                return false;
            }

            await poll.WaitForNextTickAsync();
        }

        return true;
    }

    /// <summary>Waits for all results and deliveries, and compares them with the log. Nothing may be sent meanwhile.</summary>
    public async Task AuditAsync(string step, bool leadersChanged)
    {
        Anomalies allowed = client.AtAnyTime | (leadersChanged ? client.AtLeaderChanges : Anomalies.None);
        IEnumerable<int> partitions = Enumerable.Range(0, Partitions);
        bool isMoving = _faults.Count == 0
            && await ExpectAsync(step, "all sends have results", () => Task.FromResult(partitions.All(each => InFlight(each) == 0)));

        // A client that has stalled can still get results, which the log below would not have yet.
        SendResult[] settled = [.. driver.Results];
        ClientRecord[][] stored =
            await Task.Factory.StartNew(ReadLog, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (isMoving)
        {
            await ExpectAsync(
                step, "the log is delivered", () => Task.FromResult(partitions.All(each => DeliveredEnd(each) >= stored[each].Length)));
        }

        foreach (int partition in partitions)
        {
            SendResult[] results = [.. settled.Where(result => result.Partition == partition)];
            foreach (TrafficFinding finding in TrafficAudit.Check(stored[partition], results, [.. Delivered(partition)]))
            {
                bool isAllowed = finding.Anomaly is { } anomaly && allowed.HasFlag(anomaly);
                (isAllowed ? _tolerated : _faults).Add($"{step}, partition {partition}: {finding.Text}");
            }
        }
    }

    private int InFlight(int partition) => _sent[partition] - driver.Results.Count(result => result.Partition == partition);

    private IEnumerable<ClientRecord> Delivered(int partition) => driver.DeliveredBy(Topic).Where(record => record.Partition == partition);

    private long DeliveredEnd(int partition) => Delivered(partition).Select(static record => record.Offset + 1).DefaultIfEmpty().Max();

    private ClientRecord[][] ReadLog()
    {
        ConsumerConfig config =
            new() { BootstrapServers = servers, GroupId = "audit", EnableAutoCommit = false, EnablePartitionEof = true };
        using IConsumer<string?, string?> consumer =
            new ConsumerBuilder<string?, string?>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(Enumerable.Range(0, Partitions).Select(partition => new TopicPartitionOffset(Topic, partition, 0)));
        List<ClientRecord> records = [];
        for (HashSet<int> ended = []; ended.Count < Partitions;)
        {
            ConsumeResult<string?, string?> read = consumer.Consume(Wait.Timeout).ShouldNotBeNull($"the audit cannot read {Topic}");
            if (read.IsPartitionEOF)
            {
                ended.Add(read.Partition);
            }
            else
            {
                records.Add(ClientRecord.Of(read.TopicPartitionOffset, read.Message));
            }
        }

        return [.. Enumerable.Range(0, Partitions).Select(partition => records.Where(record => record.Partition == partition).ToArray())];
    }
}
