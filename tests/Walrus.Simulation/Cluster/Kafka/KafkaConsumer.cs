using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>A group consumer. It resumes from the committed offsets after each rebalance, and sometimes leaves to cause one.</summary>
internal sealed class KafkaConsumer(ClusterWorld world, KafkaOracle oracle, string name, IReadOnlyList<string> topics)
{
    private const int LeavesPerMille = 20;

    private readonly Dictionary<string, long> _positions = [];
    private int _commits;

    /// <summary>Fetching never delays heartbeats, as in real clients.</summary>
    public IEnumerable<Task> Run(Func<bool> isStopped) =>
        [CoordinateAsync(isStopped), .. topics.Select(topic => FetchAsync(topic, isStopped))];

    private async Task CoordinateAsync(Func<bool> isStopped)
    {
        KafkaClient client = new(world, oracle, name);
        KafkaMember member = new(client, KafkaPlan.ConsumerGroup, KafkaLimits.SessionTimeoutMin, topics);
        while (!isStopped())
        {
            await client.PauseAsync(member.Assignment is null ? 100 : 400);
            if (member.Assignment is not { } assigned)
            {
                _positions.Clear();
                await member.JoinAsync();
                continue;
            }

            KafkaError error = await member.HeartbeatAsync();
            if (error == KafkaError.UnknownMemberId && world.Plan.Kafka == KafkaScenario.Rollovers)
            {
                throw new ClusterViolationException("LiveMemberStays", $"{name} was evicted although nothing failed.");
            }

            foreach (string topic in error == KafkaError.None ? assigned : [])
            {
                await (_positions.TryGetValue(topic, out long position)
                    ? member.CommitAsync(topic, position, $"{name}/{++_commits}")
                    : ResumeAsync(client, topic));
            }

            // The new coordinator would wait a whole session for a member whose leave was not stored before the network partition.
            if (world.Plan.Kafka != KafkaScenario.CutOff && world.Loop.Random.Chance(LeavesPerMille))
            {
                await member.LeaveAsync();
            }
        }
    }

    private async Task ResumeAsync(KafkaClient client, string topic)
    {
        JsonObject? response = await client.SendToCoordinatorAsync(KafkaMessages.OffsetFetch(KafkaPlan.ConsumerGroup, topic));
        if (response.Error() == KafkaError.None)
        {
            _positions[topic] = Math.Max(0, response!.Partition().Number("offset"));
        }
    }

    private async Task FetchAsync(string topic, Func<bool> isStopped)
    {
        KafkaClient client = new(world, oracle, $"{name} of {topic}");
        while (!isStopped())
        {
            await client.PauseAsync(300);
            if (_positions.TryGetValue(topic, out long from)
                && await client.SendToLeaderAsync(topic, KafkaMessages.Fetch(topic, from, waitMs: 500)) is [{ } response]
                && _positions.GetValueOrDefault(topic, -1) == from)
            {
                _positions[topic] = oracle.NextOffset(topic, from, response);
            }
        }
    }
}
