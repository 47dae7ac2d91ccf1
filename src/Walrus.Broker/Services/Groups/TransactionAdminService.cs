using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Lists, describes and aborts Kafka transactions.</summary>
internal sealed class TransactionAdminService(IClusterView view, TopicLookup topics, InternalKafkaClient client, TimeProvider time)
{
    private const int IdsPerRequest = 1_000;
    private const int IdCharsPerRequest = 256 * 1024;

    /// <summary>No native response could hold more.</summary>
    private const int ListedCharsMax = FrameLimits.BytesMax;

    private static readonly string[] UnfinishedStates =
        [nameof(TransactionPhase.Ongoing), nameof(TransactionPhase.PrepareCommit), nameof(TransactionPhase.PrepareAbort)];

    /// <summary>A list decodes all transactional IDs, which may have most of the node's state budget.</summary>
    private readonly ConcurrencyLimit _listing = new(1);

    /// <summary>
    /// Describes the transactional IDs that the request selects. IDs for which <paramref name="showsId"/> returns false are left out, as
    /// are topics for which <paramref name="showsTopic"/> returns false.
    /// </summary>
    public async ValueTask<Result<TransactionListDocument>> ListAsync(
        TransactionListRequest request, Func<string, bool> showsId, Func<TopicName, bool> showsTopic)
    {
        if (await topics.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        if (view.State.FindTopic(TransactionTopic.Name) is null)
        {
            return new TransactionListDocument([]);
        }

        if (request.TransactionalId is { } only)
        {
            return await DescribeAllAsync(IsValid(only) && showsId(only) ? [only] : [], showsTopic);
        }

        using CancellationTokenSource timeout = new(ClusterTimeouts.RouteWaitMax, time);
        try
        {
            return await _listing.RunAsync(ListAndDescribeAsync, timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return BrokerError.Unavailable("this node is busy with other lists of transactions; retry later");
        }

        async ValueTask<Result<TransactionListDocument>> ListAndDescribeAsync()
        {
            Result<string[]> ids = await ListIdsAsync(request.All ? [] : UnfinishedStates);
            if (ids.Error is { } error)
            {
                return error;
            }

            return await DescribeAllAsync([.. ids.Value.Where(showsId).Order(StringComparer.Ordinal)], showsTopic);
        }
    }

    /// <summary>Aborts the ID's open transaction and fences its producer, as a new producer with that ID does.</summary>
    public async ValueTask<BrokerError?> AbortAsync(string id)
    {
        Result<TransactionListDocument> current = await ListAsync(new TransactionListRequest(id), static _ => true, static _ => false);
        if (current.Error is not null || current.Value.Transactions is not [{ State: nameof(TransactionPhase.Ongoing) }])
        {
            return current.Error ?? BrokerError.NotFound($"unknown transaction: the transactional ID {id} has no open transaction");
        }

        // The transaction's own timeout can exceed the limit of its present coordinator. No producer uses the timeout of this request.
        InitProducerIdRequest fence = new(id) { Timeout = TimeSpan.FromMilliseconds(1) };
        Result<string> fenced = await client.RetryAsync<string>(id, ErrorOf, async () =>
            ((await client.SendAsync(ApiKey.InitProducerId, version: 4, fence.Write, InitProducerIdResponse.Read))?.Error
                ?? KafkaError.NotCoordinator, id));
        return fenced.Error?.Code == BrokerErrorCode.Unavailable
            ? BrokerError.OutcomeUnknown($"the coordinator of transactional ID {id} did not confirm the abort in time")
            : fenced.Error;
    }

    /// <summary>Kafka encodes the length of an ID in 16 bits.</summary>
    private static bool IsValid(string id) => System.Text.Encoding.UTF8.GetByteCount(id) is > 0 and <= short.MaxValue;

    private static BrokerError ErrorOf(KafkaError error) =>
        BrokerError.Invalid($"the transaction coordinator rejected the request: {error}");

    private ValueTask<Result<string[]>> ListIdsAsync(string[] states) =>
        client.ListAsync(TransactionTopic.Name, "the transaction list", async node => await client.SendAsync(
            ApiKey.ListTransactions, version: 0, new ListTransactionsRequest(states, []).Write, ListTransactionsResponse.Read, node)
            is { Error: KafkaError.None } response ? response.Transactions.Select(static listed => listed.TransactionalId) : null);

    private async ValueTask<Result<TransactionListDocument>> DescribeAllAsync(string[] ids, Func<TopicName, bool> showsTopic)
    {
        if (ids.Sum(static id => (long)id.Length) > ListedCharsMax)
        {
            return BrokerError.Invalid(
                $"invalid request: the {ids.Length} transactional IDs have over {ListedCharsMax} characters together; name one of them");
        }

        int longest = ids.Select(static id => id.Length).Append(1).Max();
        List<TransactionDocument> found = [];
        foreach (string[] some in ids.Chunk(Math.Min(IdsPerRequest, IdCharsPerRequest / longest)))
        {
            Result<DescribedTransaction[]> described = await DescribeAsync(some);
            if (described.Error is { } failure)
            {
                return failure;
            }

            found.AddRange(described.Value.Select(transaction => DocumentOf(transaction, showsTopic)));
        }

        return new TransactionListDocument(found);
    }

    /// <summary>Describes transactional IDs, and omits the unknown ones.</summary>
    private ValueTask<Result<DescribedTransaction[]>> DescribeAsync(string[] ids) =>
        client.RetryAsync<DescribedTransaction[]>("the transaction list", ErrorOf, async () =>
        {
            DescribeTransactionsResponse? response = await client.SendAsync(
                ApiKey.DescribeTransactions, version: 0, new DescribeTransactionsRequest(ids).Write, DescribeTransactionsResponse.Read);
            DescribedTransaction[]? known =
                response?.Transactions.Where(static one => one.Error != KafkaError.TransactionalIdNotFound).ToArray();
            return (known?.Select(static one => one.Error).FirstOrDefault(static error => error != KafkaError.None)
                ?? KafkaError.NotCoordinator, known);
        });

    private TransactionDocument DocumentOf(DescribedTransaction transaction, Func<TopicName, bool> showsTopic) => new(
        transaction.TransactionalId,
        transaction.State,
        transaction.Producer.Id,
        transaction.Producer.Epoch,
        (long)transaction.Timeout.TotalMilliseconds,
        UnfinishedStates.Contains(transaction.State, StringComparer.Ordinal)
            ? Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - transaction.StartTime)
            : null,
        [
            .. transaction.Topics.Where(topic => showsTopic(new TopicName(topic.Topic)))
                .Select(static topic => new TransactionTopicDocument(topic.Topic, topic.Partitions)),
        ]);
}
