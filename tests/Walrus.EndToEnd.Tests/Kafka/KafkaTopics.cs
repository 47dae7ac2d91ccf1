using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>Topics for tests that speak to single nodes.</summary>
internal static class KafkaTopics
{
    /// <summary>Makes a topic as a Kafka client does, and gives the leader of each partition once every node knows it.</summary>
    public static async Task<int[]> CreateKafkaTopicAsync(this TestCluster cluster, string topic, int partitions, short replicas)
    {
        using IAdminClient admin = new AdminClientBuilder(new ClientConfig { BootstrapServers = cluster.ClientAddress(1) }).Build();
        await admin.CreateTopicsAsync([new TopicSpecification { Name = topic, NumPartitions = partitions, ReplicationFactor = replicas }]);
        int[] leaders = [];
        foreach (int node in cluster.Running)
        {
            await using WalrusClient client = cluster[node].Connect();
            leaders = [.. (await client.StateAsync(topic)).Partitions.Select(partition => (int)partition.LeaderNode)];
        }

        return leaders;
    }
}
