using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A consumer like @platformatic/kafka. It sends the leader epoch of its cached metadata as its current and its last fetched epoch, and
/// refreshes the metadata only after an error. It cannot handle a diverging epoch.
/// </summary>
internal sealed class CachedEpochReader(ClusterWorld world, KafkaOracle oracle, string topic)
{
    public async Task RunAsync(Func<bool> isStopped)
    {
        KafkaClient client = new(world, oracle, $"cached-epoch reader of {topic}");
        (int Leader, int Epoch)? cached = null;
        for ((long offset, int sent) = (0, -1); !isStopped(); await client.PauseAsync(500))
        {
            if ((cached ??= await client.DescribeAsync(topic)) is not var (leader, epoch))
            {
                continue;
            }

            KafkaRequest fetch = KafkaMessages.Fetch(topic, offset, waitMs: 500);
            (fetch.Fields.Partition()["leaderEpoch"], fetch.Fields.Partition()["lastEpoch"]) = (sent, sent);
            JsonObject? response = await client.SendToNodeAsync(leader, fetch);
            if (response.Error() == KafkaError.None && response!.Partition()["diverging"] is JsonObject)
            {
                throw new ClusterViolationException("StaleEpochIsFenced", $"{topic} returned a diverging epoch for leader epoch {sent}.");
            }

            long next = oracle.NextOffset(topic, offset, response);
            (cached, sent) = response.Error() != KafkaError.None ? (null, -1) : (cached, next > offset ? epoch : sent);
            offset = next;
        }
    }
}
