using System.Text.Json;
using Confluent.Kafka;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A cluster of Apache Kafka from KAFKA_LIBS. Each node is a broker and a controller.</summary>
internal sealed class ApacheKafka(int nodes) : IMatrixCluster
{
    private const int InternalPartitions = 3;

    private readonly TempDirectory _folder = new();
    private readonly Dictionary<int, ChildProcess> _processes = [];
    private readonly (int Client, int Controller)[] _ports =
        [.. Enumerable.Range(0, nodes).Select(_ => (FreePorts.Next(), FreePorts.Next()))];

    public static IEnumerable<string> JavaOptions =>
        ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", Path.Combine(ShareProgram.Libs, "*")];

    public string Servers => string.Join(',', _ports.Select(static ports => $"127.0.0.1:{ports.Client}"));

    public string Logs => string.Join('\n', _processes.Values.Select(static process => process.Errors.Text));

    private IEnumerable<int> Nodes => Enumerable.Range(1, nodes);

    public async Task StartAsync()
    {
        await Task.WhenAll(Nodes.Select(async node =>
        {
            await File.WriteAllTextAsync(_folder.File($"{node}.properties"), PropertiesOf(node));
            await RunAsync("kafka.tools.StorageTool", "format", "--cluster-id", "AAECAwQFBgcICQoLDA0ODw", "--config", $"{node}.properties");
        }));
        foreach (int node in Nodes)
        {
            _processes[node] = Java("kafka.Kafka", $"{node}.properties");
        }

        await this.UntilMetadataAsync(metadata => metadata.Brokers.Count == nodes, "all brokers are registered");
    }

    /// <summary>Kafka's smallest segments have 1 MiB, so its segments roll over by age.</summary>
    public Task CreateRollingTopicAsync(string topic, int partitions) =>
        this.CreateTopicAsync(topic, partitions, (short)nodes, ("segment.ms", "2000"));

    public Task<bool> HasRolledOverAsync(string topic, int partition) =>
        Task.FromResult(Directory.GetFiles(_folder.File($"1/{topic}-{partition}"), "*.log").Length > 2);

    public Task DrainAsync(int node) => ReassignAsync([.. Nodes.Where(other => other != node)]);

    public Task UndrainAsync(int node) => ReassignAsync([.. Nodes]);

    public async Task KillAsync(int node)
    {
        await _processes[node].DisposeAsync();
        _processes.Remove(node);
    }

    public Task RestartAsync(int node)
    {
        _processes[node] = Java("kafka.Kafka", $"{node}.properties");
        return UntilInSyncAsync(nodes);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess process in _processes.Values)
        {
            await process.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task ReassignAsync(int[] replicas)
    {
        Metadata metadata = await this.UntilMetadataAsync(static _ => true, "the topics are listed");
        var partitions =
            from topic in metadata.Topics
            from partition in topic.Partitions
            let first = partition.PartitionId % replicas.Length
            select new { topic = topic.Topic, partition = partition.PartitionId, replicas = replicas[first..].Concat(replicas[..first]) };
        await File.WriteAllTextAsync(_folder.File("plan.json"), JsonSerializer.Serialize(new { version = 1, partitions }));
        await RunAsync(
            "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
            "--bootstrap-server", Servers, "--reassignment-json-file", "plan.json", "--execute");
        await UntilInSyncAsync(replicas.Length);
    }

    private Task<Metadata> UntilInSyncAsync(int replicas) => this.UntilMetadataAsync(
        metadata => metadata.Topics.SelectMany(static topic => topic.Partitions).All(each => each.InSyncReplicas.Length == replicas),
        $"each partition has {replicas} replicas in sync");

    private string PropertiesOf(int node) => $"""
        node.id={node}
        process.roles=broker,controller
        log.dirs={node}
        listeners=PLAINTEXT://127.0.0.1:{_ports[node - 1].Client},CONTROLLER://127.0.0.1:{_ports[node - 1].Controller}
        controller.listener.names=CONTROLLER
        controller.quorum.voters={string.Join(',', Nodes.Select(voter => $"{voter}@127.0.0.1:{_ports[voter - 1].Controller}"))}
        min.insync.replicas={(nodes / 2) + 1}
        offsets.topic.replication.factor={nodes}
        offsets.topic.num.partitions={InternalPartitions}
        transaction.state.log.replication.factor={nodes}
        transaction.state.log.num.partitions={InternalPartitions}
        transaction.state.log.min.isr=1
        share.coordinator.state.topic.replication.factor={nodes}
        share.coordinator.state.topic.num.partitions={InternalPartitions}
        share.coordinator.state.topic.min.isr=1
        initial.broker.registration.timeout.ms={Wait.LongTimeout.TotalMilliseconds}
        group.initial.rebalance.delay.ms=0
        log.cleaner.backoff.ms=500
        log.cleaner.dedupe.buffer.size=4194304
        """;

    private async Task RunAsync(params string[] arguments)
    {
        await using ChildProcess tool = Java(arguments);
        (await tool.WaitForExitAsync()).ShouldBe(0, $"{tool.Output.Text}\n{tool.Errors.Text}");
    }

    private ChildProcess Java(params string[] arguments) =>
        ChildProcess.Start("java", [.. JavaOptions, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", .. arguments], _folder.Path);
}
