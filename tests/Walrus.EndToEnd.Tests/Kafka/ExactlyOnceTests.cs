using System.Globalization;
using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>
/// Two instances each of Confluent.Kafka, Streamiz and, with <c>KAFKA_LIBS</c>, Kafka Streams copy a topic while nodes and instances are
/// killed and paused, and leaders move. <c>WALRUS_EXACTLY_ONCE_MINUTES</c> sets the duration.
/// </summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
[Trait("Gate", "yes")]
public sealed class ExactlyOnceTests(ITestOutputHelper output)
{
    private static readonly string? Libs = Environment.GetEnvironmentVariable("KAFKA_LIBS");
    private static readonly string[] Libraries =
        string.IsNullOrEmpty(Libs) ? ["confluent", "streamiz"] : ["confluent", "streamiz", "streams"];

    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(Sizes.Of("WALRUS_EXACTLY_ONCE_MINUTES", 1, full: 2));

    private readonly Dictionary<(string Library, int Number), ChildProcess> _instances = [];

    [Fact]
    public async Task Applications_WhileNodesAndInstancesFail_OutputEachInputOnce()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, static settings => settings with { SegmentEntries = 200 });
        string program = await StandalonePrograms.BuildAsync("CopyOnce", cluster.Folder);
        await Task.WhenAll(Libraries.Append("inputs").Select(topic => cluster.CreateKafkaTopicAsync(topic, partitions: 3, replicas: 3)));
        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        using CancellationTokenSource stopFaults = new(Duration);
        using CancellationTokenSource stopInstances = new();
        Task[] supervisors =
        [
            .. from library in Libraries
               from number in Enumerable.Range(0, 2)
               select SuperviseAsync((library, number), () => Start(library, [library, servers, $"{number}"]), stopInstances.Token),
        ];
        try
        {
            Task<int> inputs = WriteInputsAsync(servers, stopFaults.Token);
            int faults = await InjectFaultsAsync(cluster, stopFaults.Token);
            int count = await inputs;
            foreach (string library in Libraries)
            {
                List<int> outputs = Read(servers, library, count);
                output.WriteLine($"{library}: {outputs.Count} outputs, {outputs.Distinct().Count()} distinct, for {count} inputs");
                outputs.Order().ShouldBe(Enumerable.Range(0, count), library);
            }

            output.WriteLine($"{count} inputs, {faults} faults, {string.Join(", ", Libraries)}");
        }
        finally
        {
            await stopInstances.CancelAsync();
            await Task.WhenAll(supervisors);
        }

        ChildProcess Start(string library, string[] arguments) => library == "streams"
            ? ChildProcess.Start(
                "java",
                ["-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", Path.Combine(Libs!, "*"), InstalledClients.ProgramOf("CopyOnce.java"),
                    .. arguments],
                cluster.Folder)
            : ChildProcess.Start("dotnet", [program, .. arguments], cluster.Folder);
    }

    private static async Task<int> WriteInputsAsync(string servers, CancellationToken stop)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(
            new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true }).SetLogHandler(static (_, _) => { }).Build();
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(200));
        List<Task> sent = [];
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            sent.Add(producer.ProduceAsync("inputs", new() { Key = $"{sent.Count}", Value = $"{sent.Count}" }, CancellationToken.None));
        }

        await Task.WhenAll(sent);
        return sent.Count;
    }

    /// <summary>Reads until every input has appeared, and then to the end of each partition.</summary>
    private static List<int> Read(string servers, string topic, int count)
    {
        ConsumerConfig config = new() { BootstrapServers = servers, GroupId = "judge", EnablePartitionEof = true };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Assign(Enumerable.Range(0, 3).Select(partition => new TopicPartitionOffset(topic, partition, 0)));
        (List<int> values, HashSet<int> distinct, bool[] isAtEnd) = ([], [], new bool[3]);
        while ((distinct.Count < count || isAtEnd.Contains(false)) && consumer.Consume(Wait.Timeout) is { } result)
        {
            isAtEnd[result.Partition] = result.IsPartitionEOF;
            if (!result.IsPartitionEOF)
            {
                values.Add(int.Parse(result.Message.Value, CultureInfo.InvariantCulture));
                _ = distinct.Add(values[^1]);
            }
        }

        return values;
    }

    private async Task SuperviseAsync((string Library, int Number) name, Func<ChildProcess> start, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await using ChildProcess instance = start();
            lock (_instances)
            {
                _instances[name] = instance;
            }

            Task exit = instance.WaitForExitAsync(2 * Duration + Wait.LongTimeout);
            await exit.WaitAsync(stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            lock (_instances)
            {
                _ = _instances.Remove(name);
            }

            output.WriteLine($"{name} ended: {instance.Output.Text}");
        }
    }

    private async Task<int> InjectFaultsAsync(TestCluster cluster, CancellationToken stop)
    {
        Random random = new(1);
        int faults = 0;
        for (; !stop.IsCancellationRequested; faults++)
        {
            await Task.Delay(TimeSpan.FromSeconds(random.Next(4, 10)), TimeProvider.System, CancellationToken.None);
            await cluster.MoveLeaderAsync("inputs");

            // Some faults outlast the session and the transaction timeout.
            Task outage = Task.Delay(TimeSpan.FromSeconds(random.Next(2, 14)), TimeProvider.System, CancellationToken.None);
            (int node, int instance) = (random.Next(1, 4), random.Next(2));
            switch (faults % 4)
            {
                case 0:
                    await cluster.KillAsync(node);
                    await outage;
                    await cluster.RestartAsync(node);
                    break;
                case 1:
                    Send(instance, Signal.Stop);
                    await outage;
                    Send(instance, Signal.Continue);
                    break;
                case 2:
                    cluster[node].Send(Signal.Stop);
                    await outage;
                    cluster[node].Send(Signal.Continue);
                    break;
                default:
                    Send(instance, Signal.Kill);
                    break;
            }
        }

        return faults;
    }

    /// <summary>Signals one instance of each library.</summary>
    private void Send(int number, Signal signal)
    {
        lock (_instances)
        {
            foreach (ChildProcess instance in _instances.Where(pair => pair.Key.Number == number).Select(static pair => pair.Value))
            {
                try
                {
                    instance.Send(signal);
                }
                catch (InvalidOperationException)
                {
                    // It has just exited.
                }
            }
        }
    }
}
