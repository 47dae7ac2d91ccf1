using System.Globalization;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;
using Walrus.Benchmarks.Kafka.Comparison.Clients;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>kafka-shares</c>: Java share consumers drain three partitions on one node, after one unmeasured pass.</summary>
internal static class ShareBench
{
    private const string JavaClass = "ShareClient";
    private const string Topic = "jobs";

    private static readonly string[] Consumers = ["4", "1", "20"];

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await ClientProcess.CompileJavaAsync(JavaClass, options, token);
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, 1, options, token);
        await cluster.CreateTopicAsync(Topic, partitions: 3, token);
        await using ChildProcess java = JavaProcess.Start(options, ["-Xmx512m", JavaClass, cluster.Servers, Topic, .. Consumers]);
        Finished end = await java.FinishAsync(options.Timeout * Consumers.Length).WaitAsync(token);
        if (end.ExitCode != 0)
        {
            throw new InvalidOperationException($"The share consumers failed.\n{end.Errors}");
        }

        foreach ((string consumers, string rate) in Consumers.Zip(end.Output.Split('\n')).Skip(1))
        {
            results.Add(broker, $"{consumers} consumers", new Figure("records/s", double.Parse(rate, CultureInfo.InvariantCulture)));
        }
    }
}
