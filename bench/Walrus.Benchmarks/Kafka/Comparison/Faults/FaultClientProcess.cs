using Walrus.Benchmarks.Broker;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>The process of one client library, with its own topics and groups.</summary>
internal sealed record FaultClientProcess(string Name, FaultLoad Load, ChildProcess Process)
{
    public const string JavaClass = "FaultClient";

    public static string[] TopicsOf(string name) => [$"{name}-input", $"{name}-output"];

    /// <summary>Starts a client whose groups and transactions are coordinated by <paramref name="victim"/>.</summary>
    public static async Task<FaultClientProcess> StartAsync(
        string name, FaultCluster cluster, int victim, ComparisonOptions options, CancellationToken token)
    {
        string[] topics = TopicsOf(name);
        FaultLoad load = new(
            cluster.Servers,
            topics[0],
            topics[1],
            await FindKeyAsync(CoordinatorKeys.Group, "reader"),
            await FindKeyAsync(CoordinatorKeys.Group, "copier"),
            await FindKeyAsync(CoordinatorKeys.Transaction, "copier"),
            Path.Combine(options.Directory, $"{name}.history"));
        await File.WriteAllTextAsync(load.HistoryFile, "", token);

        // The optimizing JIT compiler would compete with the nodes for the whole run.
        ChildProcess process = name == ComparisonOptions.Java
            ? JavaProcess.Start(options, ["-Xmx256m", "-XX:TieredStopAtLevel=1", JavaClass, .. load.ToArguments()])
            : OwnProgram.Start([LibrdkafkaFaultClient.Command, .. load.ToArguments()]);
        return new FaultClientProcess(name, load, process);

        Task<string> FindKeyAsync(byte kind, string role) =>
            CoordinatorKeys.FindAsync(cluster.Observer.Client, kind, $"{name}-{role}", victim, token);
    }

    public ClientHistory ReadHistory() => new(File.ReadAllText(Load.HistoryFile));
}
