using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>Runs the Kafka clients of a seed.</summary>
internal sealed class KafkaWorkload(ClusterWorld world) : IWorkload
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Sessions do not run while a coordinator loads.</summary>
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromSeconds(1);

    private readonly KafkaOracle _oracle = new(world);
    private readonly string[] _topics = [.. ClusterPlan.PlainTopics];
    private readonly List<Task> _clients = [];
    private bool _isStopped;
    private bool _isDrained;

    public void Start()
    {
        foreach ((int index, string topic) in _topics.Index())
        {
            _clients.Add(world.WatchAsync(new KafkaProducer(world, Tracked($"producer of {topic}"), topic).RunAsync(() => _isStopped)));
            _clients.Add(world.WatchAsync(ReadAsync(topic)));
            string member = $"member {index}";
            _oracle.Track(member);
            _ = Task.WhenAll(new KafkaConsumer(world, _oracle, member, _topics).Run(() => _isDrained).Select(world.WatchAsync));
        }

        _clients.Add(world.WatchAsync(new OvertakingProducer(world, _oracle, _topics[0]).RunAsync(() => _isStopped)));
        _clients.Add(world.WatchAsync(new CachedEpochReader(world, _oracle, _topics[0]).RunAsync(() => _isStopped)));
        _clients.AddRange([world.WatchAsync(MonitorOffsetsAsync()), world.WatchAsync(CommitThroughRelaysAsync())]);
        _clients.AddRange(world.Nodes.Select(node => world.WatchAsync(ProbeAsync(node))));
        if (world.Plan.Kafka == KafkaScenario.Rollovers)
        {
            _clients.AddRange([world.WatchAsync(MoveCoordinatorAsync()), world.WatchAsync(AbandonGroupAsync())]);
        }
        else if (world.Plan is { Kafka: KafkaScenario.CutOff, Faults: [var cut, ..] })
        {
            _clients.Add(world.WatchAsync(_oracle.DemandFailoverAsync(cut.At)));
        }
    }

    /// <summary>After the faults have ended: every batch must be acknowledged, and the group must commit every record.</summary>
    public async Task StopAsync()
    {
        _isStopped = true;
        await world.UntilAsync(() => _clients.TrueForAll(client => client.IsCompleted), "the Kafka clients to finish", DrainTimeout);
        await world.UntilAsync(() => _topics.All(_oracle.IsConsumed), "the Kafka group to commit all records", DrainTimeout);
        _isDrained = true;
    }

    private KafkaClient Tracked(string name)
    {
        _oracle.Track(name);
        return new KafkaClient(world, _oracle, name);
    }

    /// <summary>A consumer without a group. It uses a fetch session, and names its partition only after its offset has changed.</summary>
    private async Task ReadAsync(string topic)
    {
        KafkaClient client = Tracked($"reader of {topic}");
        (long session, long epoch, bool hasMoved) = (0, 0, false);
        for (long offset = 0; !_isStopped; await client.PauseAsync(300))
        {
            KafkaRequest fetch = KafkaMessages.Fetch(topic, offset, waitMs: 500);
            (fetch.Fields["session"], fetch.Fields["sessionEpoch"]) = (session, epoch);
            if (epoch > 0 && !hasMoved)
            {
                fetch.Fields["topics"] = new JsonArray();
            }

            JsonObject? response = (await client.SendToLeaderAsync(topic, fetch))[0];
            session = response?.Number("session") ?? 0;
            long next = _oracle.NextOffset(topic, offset, response);
            (epoch, hasMoved, offset) = (session == 0 ? 0 : epoch + 1, next != offset, next);
        }
    }

    /// <summary>A lag monitor. It sends no heartbeats that could tell it of a new coordinator.</summary>
    private async Task MonitorOffsetsAsync()
    {
        for (KafkaClient client = Tracked("monitor"); !_isStopped; await client.PauseAsync(300))
        {
            _ = await client.SendToCoordinatorAsync(KafkaMessages.OffsetFetch(KafkaPlan.ConsumerGroup, _topics[0]));
        }
    }

    private async Task CommitThroughRelaysAsync()
    {
        KafkaClient client = new(world, _oracle, "committer");
        for (int offset = 0; !_isStopped; offset++)
        {
            await client.PauseAsync(600);
            if (world.Any() is { } node && node.Data.KafkaGroups.LeaderOf(KafkaPlan.QuietGroup) != node.Life)
            {
                JsonArray topics = KafkaMessages.Topics(_topics[0], new JsonObject { ["offset"] = offset, ["metadata"] = $"{offset}" });
                JsonObject commit = new() { ["group"] = KafkaPlan.QuietGroup, ["generation"] = -1, ["topics"] = topics };
                _ = await client.SendToNodeAsync(node.Number, new KafkaRequest(ApiKey.OffsetCommit, 8, commit));
            }
        }
    }

    /// <summary>Keeps reading from one node, whatever errors it returns.</summary>
    private async Task ProbeAsync(int node)
    {
        for (KafkaClient client = new(world, _oracle, $"probe {node}"); !_isStopped; await client.PauseAsync(400))
        {
            string topic = _topics[world.Loop.Random.Below(_topics.Length)];
            string group = world.Loop.Random.Chance(500) ? KafkaPlan.ConsumerGroup : KafkaPlan.QuietGroup;
            _ = await client.SendToNodeAsync(node, world.Loop.Random.Below(4) switch
            {
                0 => KafkaMessages.OffsetFetch(group, topic, version: 1),
                1 => KafkaMessages.OffsetFetch(group, topic),
                2 => KafkaMessages.LatestOffset(topic),
                _ => KafkaMessages.Fetch(topic, 0, waitMs: 0),
            });
        }
    }

    private async Task MoveCoordinatorAsync()
    {
        PartitionId log = world.Oracle.Metadata.Newest.FindTopic(GroupTopic.Name)!.PartitionId(0);
        while (!_isStopped)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1_000, 4_000)), world.Clock);
            _ = await world.Up[world.Resolve(new Aim(AimKind.PartitionLeader, KafkaPlan.GroupLog))].AskAsync(
                async node =>
                {
                    await node.Data.Rollover.HandOverAsync(CancellationToken.None, log);
                    return true;
                },
                world.Clock,
                DrainTimeout);
        }
    }

    /// <summary>A member that joins and dies. Its session must end on time.</summary>
    private async Task AbandonGroupAsync()
    {
        KafkaClient client = new(world, _oracle, "dead member");
        KafkaMember member = new(client, KafkaPlan.AbandonedGroup, KafkaLimits.SessionTimeoutMin, _topics);
        while (member.Assignment is null)
        {
            await client.PauseAsync(100);
            await member.JoinAsync();
        }

        await Task.Delay(KafkaLimits.SessionTimeoutMin + ExpiryTolerance, world.Clock);
        if (await member.HeartbeatAsync() == KafkaError.None)
        {
            throw new ClusterViolationException("DeadMemberExpires", "a member is still in its group after its session has ended.");
        }
    }
}
