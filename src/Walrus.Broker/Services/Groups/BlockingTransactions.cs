using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Finds the open transactions that a group has reached. It is a hint: a node that does not respond adds no name.</summary>
internal sealed class BlockingTransactions(LogServices log, TransactionAdminService transactions, InternalKafkaClient client)
{
    /// <summary>Sets <see cref="GroupOffsetDocument.BlockedBy"/> for the transactional IDs that <paramref name="shows"/> allows.</summary>
    public async ValueTask<Result<GroupDetailsDocument>> AddAsync(Result<GroupDetailsDocument> described, Func<string, bool> shows)
    {
        Task<Result<TransactionListDocument>>? listing = null;
        Lock gate = new();
        return described.Error ?? (Result<GroupDetailsDocument>)new GroupDetailsDocument(await Task.WhenAll(
            described.Value.Groups.Select(async group => group with { Offsets = await Task.WhenAll(group.Offsets.Select(NameAsync)) })));

        async Task<GroupOffsetDocument> NameAsync(GroupOffsetDocument row) =>
            await FindProducerAsync(row) is { } producer && await ListOnceAsync() is { Error: null, Value.Transactions: var open }
                ? row with { BlockedBy = open.FirstOrDefault(one => one.ProducerId == producer)?.TransactionalId }
                : row;

        Task<Result<TransactionListDocument>> ListOnceAsync()
        {
            lock (gate)
            {
                return listing ??= transactions.ListAsync(new TransactionListRequest(), shows, static _ => false).AsTask();
            }
        }
    }

    /// <summary>Returns the producer of a partition's oldest open transaction, if the group has consumed exactly up to it.</summary>
    private async Task<long?> FindProducerAsync(GroupOffsetDocument row)
    {
        if (row is not { Lag: > 0 and var lag, End: { } end }
            || log.Lookup.Find(new TopicName(row.Topic)) is not { } topic
            || topic.Find(new PartitionNumber(row.Partition)) is not { } partition
            || (await log.Fetch.FindStableEndAsync(topic.PartitionId(row.Partition), CancellationToken.None))?.Value != end - lag)
        {
            return null;
        }

        DescribeProducersRequest request = new([new(row.Topic, [row.Partition])]);
        DescribeProducersResponse? response = await client.SendAsync(
            ApiKey.DescribeProducers, version: 0, request.Write, DescribeProducersResponse.Read, partition.Last.Leader.Node);
        return response is { Topics: [{ Partitions: [{ Producers: var producers }] }] }
            ? producers.Where(static one => one.TransactionStart >= 0).OrderBy(static one => one.TransactionStart)
                .Select(static one => (long?)one.Producer.Id).FirstOrDefault()
            : null;
    }
}
