using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Handles the reassignment APIs, and ElectLeaders. No election is ever needed, because the leader is the first replica.</summary>
internal sealed class PlacementHandler(KafkaContext context) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.ElectLeaders, ApiKey.AlterPartitionReassignments, ApiKey.ListPartitionReassignments];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        KafkaError error = await context.Topics.TryCatchUpAsync() ? KafkaError.None : KafkaError.RequestTimedOut;
        return new KafkaReply(call.Fields switch
        {
            ElectLeadersRequest elect => new ElectLeadersResponse(error, error == KafkaError.None ? Elect(elect) : []),
            AlterReassignmentsRequest alter => new AlterReassignmentsResponse(
                error, alter.MayChangeFactor, error == KafkaError.None ? await ReassignAsync(alter, call.StopWaiting) : []),
            _ => new ListReassignmentsResponse(error)
            {
                Topics = error == KafkaError.None ? List((ListReassignmentsRequest)call.Fields) : [],
            },
        });
    }

    /// <summary>As in Kafka, a request for all partitions omits those that need no election.</summary>
    private TopicItems<PartitionOutcome>[] Elect(ElectLeadersRequest request) =>
    [
        .. from topic in request.Topics ?? context.View.State.Topics.Values.Where(static topic => !topic.IsInternal)
               .Select(static topic => new TopicPartitions(topic.Name.Value, [.. Enumerable.Range(0, topic.Partitions.Length)]))
           let outcomes = topic.Partitions.Select(partition => Elect(topic.Topic, partition))
               .Where(outcome => request.Topics is not null || outcome.Error != KafkaError.ElectionNotNeeded).ToArray()
           where outcomes.Length > 0
           select new TopicItems<PartitionOutcome>(topic.Topic, outcomes),
    ];

    private PartitionOutcome Elect(string topic, int partition) => Find(topic, partition) switch
    {
        null => new(partition, KafkaError.UnknownTopicOrPartition),
        var open when context.View.IsLive(open.Leader.Node) => new(partition, KafkaError.ElectionNotNeeded),
        _ => new(partition, KafkaError.EligibleLeadersNotAvailable,
            "the partition's leader is down; Walrus elects a new leader automatically when enough replicas are reachable"),
    };

    private async Task<List<TopicItems<PartitionOutcome>>> ReassignAsync(AlterReassignmentsRequest request, CancellationToken stopWaiting)
    {
        IEnumerable<int> named = request.Topics.SelectMany(static topic => topic.Partitions).SelectMany(static one => one.Replicas ?? []);
        await JoiningNodes.WaitAsync(context, named, factor: 0, stopWaiting);
        List<TopicItems<PartitionOutcome>> results = [];
        foreach ((string name, IReadOnlyList<Reassignment> partitions) in request.Topics)
        {
            if (context.FindLocally(new TopicReference(Guid.Empty, name)) is not { IsInternal: false } topic)
            {
                results.Add(new(name, [.. partitions.Select(static one =>
                    new PartitionOutcome(one.Partition, KafkaError.UnknownTopicOrPartition))]));
                continue;
            }

            ReassignmentPlan plan = ReassignmentPlan.Of(context.View.State, topic, partitions, request.MayChangeFactor);
            BrokerError? error =
                plan.Accepted.IsEmpty ? null : await context.Services.Topics.ReassignAsync(topic, plan.Accepted, plan.SetsFactor);
            results.Add(new(name, [.. plan.Outcomes.Select(outcome => error is not null && outcome.Error == KafkaError.None
                ? outcome with { Error = AdminErrors.Of(error), Reason = error.Message }
                : outcome)]));
        }

        return results;
    }

    private TopicItems<OngoingReassignment>[] List(ListReassignmentsRequest request)
    {
        ClusterMetadata state = context.View.State;
        HashSet<(string, int)>? asked =
            request.Topics?.SelectMany(static topic => topic.Partitions, static (topic, number) => (topic.Topic, number)).ToHashSet();
        return
        [
            .. from entry in state.Reassignments
               where ReassignmentProgress.IsOngoing(state, entry.Key)
               let name = state.Topics[entry.Key.Topic].Name
               where asked?.Contains((name.Value, entry.Key.Number.Value)) != false
               group Describe(state, entry.Key, entry.Value) by name
               into topic
               select new TopicItems<OngoingReassignment>(topic.Key.Value, [.. topic]),
        ];
    }

    /// <summary>A node is being added while any segment lacks it, and removed while any segment has it.</summary>
    private static OngoingReassignment Describe(ClusterMetadata state, PartitionId id, RequestedReplicas requested)
    {
        ReplicaSet[] present = requested.IsPending
            ? [state.FindPartition(id)!.Last.Replicas]
            : [.. ReassignmentProgress.FindMisplaced(state, id).Select(static segment => segment.Replicas).Distinct()];
        int[] adding = [.. requested.Nodes.Where(node => !present.All(set => set.Contains(node))).Select(Brokers.IdOf)];
        int[] removing = [.. present.SelectMany(static set => set.Nodes).Except(requested.Nodes).Select(Brokers.IdOf)];
        return new OngoingReassignment(id.Number.Value, [.. requested.Nodes.Select(Brokers.IdOf), .. removing], adding, removing);
    }

    private SegmentMetadata? Find(string topic, int partition) =>
        context.FindLocally(new TopicReference(Guid.Empty, topic)) is { IsInternal: false } known
            && (uint)partition < known.Partitions.Length
            ? known.Partitions[partition].Last
            : null;
}
