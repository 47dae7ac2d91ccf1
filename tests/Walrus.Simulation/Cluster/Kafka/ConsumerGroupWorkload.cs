using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Members of a KIP-848 group join and leave while their coordinator fails over. No partition may have two owners, and no member may be
/// fenced. Afterwards the partitions must be spread evenly.
/// </summary>
internal sealed class ConsumerGroupWorkload(ClusterWorld world) : IWorkload
{
    public const int FirstSeed = 80_000_000;

    private const int Members = 4;
    private const int Partitions = 7;
    private const string Topic = "wide";

    private readonly HashSet<long>[] _owned = [.. Enumerable.Range(0, Members).Select(static _ => new HashSet<long>())];
    private bool _isSettling;
    private bool _isStopped;
    private bool _mayHaveLateJoin;

    public static bool Includes(int seed) => seed is >= FirstSeed and < FirstSeed + TransactionPlan.SeedCount;

    public static ClusterPlan PlanFrom(ClusterPlan plan)
    {
        plan = TransactionPlan.From(plan);
        CreateTopic wide = TopicLike(plan.Topics[1]);

        // Faults target the first three topics, two of which are then the coordinators' logs.
        return plan with { Workloads = Workloads.ConsumerGroups, Compaction = null, Topics = [.. plan.Topics.Skip(1), wide] };
    }

    public static CreateTopic TopicLike(CreateTopic other) =>
        other with { Name = new TopicName(Topic), Partitions = [.. Enumerable.Repeat(other.Partitions[0], Partitions)] };

    public void Start() => _ = Task.WhenAll(Enumerable.Range(0, Members).Select(member => world.WatchAsync(RunAsync(member))));

    public async Task StopAsync()
    {
        _isSettling = true;

        // A join that arrives after its member has left creates the member again, until its session expires.
        await world.UntilAsync(
            () => _owned.Sum(static owned => owned.Count) == Partitions && _owned.All(static owned => owned.Count is 1 or 2),
            "the group to spread its partitions evenly",
            TimeSpan.FromSeconds(40) + (_mayHaveLateJoin ? KafkaLimits.ConsumerSessionTimeout : TimeSpan.Zero));
        _isStopped = true;
    }

    private async Task RunAsync(int member)
    {
        DelayingConnection connection = new(world, $"member {member}", delayedPerMille: 0);
        for (int life = 0; !_isStopped; life++)
        {
            JsonObject heartbeat = new()
            {
                ["group"] = "readers",
                ["member"] = $"{member}/{life}",
                ["memberEpoch"] = 0,
                ["instance"] = member == 0 ? "static" : null,
                ["rebalanceTimeout"] = 300_000,
                ["topics"] = new JsonArray(Topic),
                ["owned"] = new JsonArray(),
            };
            (int unanswered, bool? mayRejoinLate) = (connection.Unanswered, null);
            do
            {
                // As in Kafka, a delayed copy of a join request resets the member, and so fences it.
                JsonObject response = await SendAsync();
                mayRejoinLate ??= connection.Unanswered > unanswered;
                _mayHaveLateJoin |= mayRejoinLate.Value;
                if (mayRejoinLate.Value && response.Error() == KafkaError.FencedMemberEpoch)
                {
                    break;
                }

                Accept(member, heartbeat, response);
                await connection.PauseAsync(300);
            }
            while (!_isStopped && (_isSettling || !world.Loop.Random.Chance(150)));

            _owned[member].Clear();
            heartbeat["memberEpoch"] = member == 0 ? -2 : -1;
            _ = await SendAsync();
            await connection.PauseAsync(500);

            Task<JsonObject> SendAsync() => connection.SendUntilFinalAsync(new KafkaRequest(ApiKey.ConsumerGroupHeartbeat, 1, heartbeat));
        }
    }

    /// <summary>Applies a response's assignment, and prepares the next heartbeat.</summary>
    private void Accept(int member, JsonObject heartbeat, JsonObject response)
    {
        if (response.Error() != KafkaError.None || response.Number("memberEpoch") < heartbeat.Number("memberEpoch"))
        {
            throw new ClusterViolationException("NobodyIsFenced", $"{heartbeat["member"]} got {response.ToJsonString()}.");
        }

        heartbeat["memberEpoch"] = response.Number("memberEpoch");
        if (world.Loop.Random.Chance(400))
        {
            return; // The application is busy, and keeps its partitions until a later response.
        }

        JsonNode assignment = response["assignment"]!;
        _owned[member] =
            [.. assignment.Items("topics").SelectMany(topic => topic.Items("partitions")).Select(static one => one.GetValue<long>())];
        if (_owned.SelectMany(static owned => owned).CountBy(static partition => partition).Any(static count => count.Value > 1))
        {
            throw new ClusterViolationException("OneOwner", $"{heartbeat["member"]} got a partition that another member owns.");
        }

        heartbeat["owned"] = assignment["topics"]!.DeepClone();
    }
}
