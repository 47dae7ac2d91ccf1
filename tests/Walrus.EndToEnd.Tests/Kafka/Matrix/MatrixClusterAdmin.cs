using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Kafka admin requests, which both kinds of cluster serve.</summary>
internal static class MatrixClusterAdmin
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    public static async Task CreateTopicAsync(
        this IMatrixCluster cluster, string topic, int partitions, short replicas, params (string Name, string Value)[] configs)
    {
        using IAdminClient admin = Connect(cluster);
        await admin.CreateTopicsAsync(
        [
            new()
            {
                Name = topic,
                NumPartitions = partitions,
                ReplicationFactor = replicas,
                Configs = configs.ToDictionary(StringComparer.Ordinal),
            },
        ]);
    }

    public static async Task ConfigureGroupAsync(this IMatrixCluster cluster, string group, params (string Name, string Value)[] configs)
    {
        using IAdminClient admin = Connect(cluster);
        await admin.IncrementalAlterConfigsAsync(new()
        {
            [new() { Type = ResourceType.Group, Name = group }] =
                [.. configs.Select(static config => new ConfigEntry { Name = config.Name, Value = config.Value })],
        });
    }

    /// <summary>Returns the first metadata of all topics that meets a condition.</summary>
    public static async Task<Metadata> UntilMetadataAsync(this IMatrixCluster cluster, Predicate<Metadata> condition, string description)
    {
        using IAdminClient admin = Connect(cluster);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(250));
        Metadata? metadata = null;
        try
        {
            await Wait.UntilAsync(() => Task.Run(IsMetAsync), Wait.LongTimeout);
            return metadata!;
        }
        catch (OperationCanceledException timeout)
        {
            throw new TimeoutException($"Timed out waiting until {description}.\n{metadata}\n{cluster.Logs}", timeout);
        }

        async Task<bool> IsMetAsync()
        {
            try
            {
                await poll.WaitForNextTickAsync();
                return condition(metadata = admin.GetMetadata(RequestTimeout));
            }
            catch (KafkaException)
            {
                return false;
            }
        }
    }

    private static IAdminClient Connect(IMatrixCluster cluster) =>
        new AdminClientBuilder(new ClientConfig { BootstrapServers = cluster.Servers }).SetLogHandler(static (_, _) => { }).Build();
}
