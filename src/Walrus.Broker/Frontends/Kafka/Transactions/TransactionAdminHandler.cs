using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Kafka.Patterns;
using Walrus.Kafka.Transactions;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Transactions;

/// <summary>Handles DescribeTransactions, ListTransactions and DescribeProducers.</summary>
internal sealed class TransactionAdminHandler(KafkaContext context) : IKafkaHandler
{
    /// <summary>Kafka's transaction state names. Walrus never uses the last two, PrepareEpochFence and Dead.</summary>
    private static readonly string[] KnownStates = [.. Enum.GetNames<TransactionPhase>(), "PrepareEpochFence", "Dead"];

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DescribeTransactions, ApiKey.ListTransactions, ApiKey.DescribeProducers];

    private TransactionHost Coordinators => context.Data.Transactions.Coordinators;

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeTransactionsRequest describe => new DescribeTransactionsResponse(
            await Task.WhenAll(describe.TransactionalIds.Select(id => DescribeAsync(id, call.StopWaiting)))),
        ListTransactionsRequest list => await ListAsync(list, call.Principal, call.StopWaiting),
        DescribeProducersRequest producers => await DescribeAsync(producers, call.Left),
        _ => throw new InvalidOperationException($"{call.Fields} is not a transaction admin request."),
    });

    private async Task<DescribedTransaction> DescribeAsync(string id, CancellationToken stopWaiting) =>
        ((DescribeTransactionsResponse)await Coordinators.AskAsync(
            id,
            (table, _, _, _) => new DescribeTransactionsResponse(
                [table.Find(id) is { } state ? Describe(state) : new DescribedTransaction(KafkaError.TransactionalIdNotFound, id)]),
            error => new DescribeTransactionsResponse([new DescribedTransaction(error, id)]),
            stopWaiting)).Transactions[0];

    private DescribedTransaction Describe(TransactionState state) => new(KafkaError.None, state.Id)
    {
        State = state.Phase.ToString(),
        Timeout = state.Timeout,
        StartTime = state.StartTime,
        Producer = state.Producer,
        Topics =
        [
            .. from participant in state.Participants
               group participant.Partition by participant.Topic into partitions
               let topic = context.View.State.FindTopic(partitions.Key)
               where topic is not null
               select new TopicPartitions(topic.Name.Value, [.. partitions]),
        ],
    };

    private async Task<ListTransactionsResponse> ListAsync(
        ListTransactionsRequest request, GroupPrincipal? user, CancellationToken stopWaiting)
    {
        KafkaRegex? pattern = null;
        if (request.Pattern is { Length: > 0 } text && (pattern = KafkaRegex.TryCompile(text, out _)) is null)
        {
            return new ListTransactionsResponse(KafkaError.InvalidRegularExpression, [], []);
        }

        TransactionState[]?[]? parts = (await Coordinators.ConfirmAllAsync(stopWaiting))
            ?.Select(static coordinator => coordinator.Read(static (table, _) => table.All.ToArray())).ToArray();
        if (parts is null || parts.Contains(null))
        {
            return new ListTransactionsResponse(KafkaError.CoordinatorLoading, [], []);
        }

        IEnumerable<TransactionState> all = parts.SelectMany(static part => part!);
        if ((pattern is null ? all : pattern.Filter(all.Where(IsVisible), static state => state.Id, new MatchBudget())) is not { } matches)
        {
            return new ListTransactionsResponse(KafkaError.InvalidRegularExpression, [], []);
        }

        (HashSet<string> states, HashSet<long> producers) = ([.. request.States], [.. request.Producers]);
        long now = context.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return new ListTransactionsResponse(KafkaError.None, [.. states.Except(KnownStates, StringComparer.Ordinal)],
        [
            .. from state in matches
               where states.Count == 0 || states.Contains(state.Phase.ToString())
               where producers.Count == 0 || producers.Contains(state.Producer.Id)
               where request.LongerThanMs < 0 || (state.StartTime >= 0 && now - state.StartTime > request.LongerThanMs)
               select new ListedTransaction(state.Id, state.Producer.Id, state.Phase.ToString()),
        ]);

        // The cost of matching must not reveal hidden IDs.
        bool IsVisible(TransactionState state) => user is null || context.View.State.Access.Rules
            .Allows(new(user.User, user.Subject, user.Host, user.TokenGroups), Operation.Describe, ResourceKind.TransactionalId, state.Id);
    }

    private async Task<DescribeProducersResponse> DescribeAsync(DescribeProducersRequest request, CancellationToken cancellationToken)
    {
        TopicFinder finder = new(context);
        return new DescribeProducersResponse(await Task.WhenAll(request.Topics.Select(DescribeTopicAsync)));

        async Task<TopicItems<PartitionProducers>> DescribeTopicAsync(TopicItems<int> topic)
        {
            IEnumerable<Task<PartitionProducers>> partitions =
                topic.Partitions.Select(partition => DescribeAsync(finder, topic.Topic, partition, cancellationToken));
            return new TopicItems<PartitionProducers>(topic.Topic, await Task.WhenAll(partitions));
        }
    }

    /// <summary>
    /// Describes a partition's producers, which only its leader knows. After NOT_LEADER_OR_FOLLOWER, admin clients look up the leader
    /// again.
    /// </summary>
    private async Task<PartitionProducers> DescribeAsync(
        TopicFinder finder, string name, int partition, CancellationToken cancellationToken)
    {
        (TopicMetadata? topic, KafkaError error) =
            await finder.FindAsync(new TopicReference(Guid.Empty, name), KafkaError.NotLeader, [partition]);
        if (topic is not { IsInternal: false } || (uint)partition >= topic.Partitions.Length)
        {
            return new PartitionProducers(partition, topic is null ? error : KafkaError.UnknownTopicOrPartition, []);
        }

        PartitionId id = topic.PartitionId(partition);
        Task recovered = context.Data.Segments.WhenInitialized(id);
        if (context.Data.Segments.DescribeProducers(id) is null)
        {
            await recovered.WaitAsync(ClusterTimeouts.EndWaitMax, context.Time, cancellationToken).Quietly();
        }

        ProducerSummary[]? producers = context.Data.Segments.DescribeProducers(id);
        DateTimeOffset now = context.Time.GetUtcNow();
        return producers is null || !await context.Data.Ends.IsLedAsync(id, cancellationToken)
            ? new PartitionProducers(partition, KafkaError.NotLeader, [])
            : new PartitionProducers(partition, KafkaError.None, [.. producers.Select(producer => new DescribedProducer(
                new ProducerIdentity(producer.Id.Value, producer.Epoch.Value),
                producer.LastSequence ?? -1,
                (now - producer.Idle).ToUnixTimeMilliseconds(),
                producer.OpenFrom?.Value ?? -1))]);
    }
}
