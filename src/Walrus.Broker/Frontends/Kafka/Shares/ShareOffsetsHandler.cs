using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Handles DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets, on any node.</summary>
internal sealed class ShareOffsetsHandler(KafkaContext context, QueueServices queues) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DescribeShareGroupOffsets, ApiKey.AlterShareGroupOffsets, ApiKey.DeleteShareGroupOffsets];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        TopicFinder finder = new(context);
        return new(call.Fields switch
        {
            AlterShareGroupOffsetsRequest alter => await AlterAsync(call, finder, alter),
            DeleteShareGroupOffsetsRequest delete => await ChangeAsync(
                delete.Group, isDeletion: true, delete.Topics, topic => DeleteAsync(call, finder, new(delete.Group), topic)),
            _ => new DescribeShareGroupOffsetsResponse(
                await EachAsync(((DescribeShareGroupOffsetsRequest)call.Fields).Groups, query => DescribeAsync(call, finder, query))),
        });
    }

    private static async Task<List<TResult>> EachAsync<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> run)
    {
        List<TResult> results = [];
        foreach (T item in items)
        {
            results.Add(await run(item));
        }

        return results;
    }

    /// <summary>Clients retry only a group's error, and the Java client takes a failed partition for one without an offset.</summary>
    private static ShareOutcome FindUnavailable(IEnumerable<ShareTopicOffsets> topics) =>
        topics.SelectMany(static topic => topic.Partitions.Select(static at => at.Outcome).Append(topic.Outcome))
            .FirstOrDefault(static outcome => outcome.Error == KafkaError.CoordinatorNotAvailable);

    private static async Task<(TopicMetadata? Topic, ShareOutcome Outcome)> FindAsync(
        KafkaCall call, TopicFinder finder, Operation operation, string name)
    {
        if (!call.AllowsTopic(operation, name))
        {
            return (null, new ShareOutcome(KafkaError.TopicAuthorizationFailed));
        }

        (TopicMetadata? topic, KafkaError error) =
            await finder.FindAsync(new TopicReference(Guid.Empty, name), KafkaError.CoordinatorNotAvailable);
        return topic is { IsInternal: true } ? (null, new(KafkaError.InvalidTopic)) : (topic, new(error));
    }

    private async Task<ShareGroupOffsets> DescribeAsync(KafkaCall call, TopicFinder finder, GroupPositionsQuery query)
    {
        ShareOutcome check = ShareErrors.CheckGroup(query.Group);
        if (check != default)
        {
            return new(query.Group, [], check);
        }

        Result<TopicMetadata[]> known = await queues.Shares.TopicsOfAsync(query.Group);
        if (known.Error is not null)
        {
            return new(query.Group, [], ShareErrors.Of(known.Error));
        }

        IEnumerable<TopicPartitions> wanted = query.Topics ?? known.Value
            .Where(topic => call.AllowsTopic(Operation.Describe, topic.Name.Value))
            .Select(static topic => new TopicPartitions(topic.Name.Value, [.. Enumerable.Range(0, topic.Partitions.Length)]));
        List<ShareTopicOffsets> topics = await EachAsync(wanted, topic => DescribeAsync(call, finder, new CursorName(query.Group), topic));
        return new(query.Group, topics, FindUnavailable(topics));
    }

    private async Task<ShareTopicOffsets> DescribeAsync(KafkaCall call, TopicFinder finder, CursorName group, TopicPartitions wanted)
    {
        (TopicMetadata? topic, ShareOutcome outcome) = await FindAsync(call, finder, Operation.Describe, wanted.Topic);
        IReadOnlyList<GroupPartitionDocument> known = [];
        if (topic is not null)
        {
            Result<GroupDocument> found = await queues.Admin.DescribeAsync(topic.Name, group);
            known = found.Error is null ? found.Value.Partitions : [];
            outcome = ShareErrors.Of(found.Error);
        }

        if (outcome.Error == KafkaError.UnknownTopicOrPartition)
        {
            outcome = default;
        }

        return new(wanted.Topic, topic?.Uuid.Value ?? default, [.. wanted.Partitions.Select(number =>
            known.ElementAtOrDefault(number) is { } at ? new ShareOffset(number, at.Position, at.Lag) : new(number, Outcome: outcome))]);
    }

    private async Task<ChangeShareGroupOffsetsResponse> ChangeAsync<T>(
        string group, bool isDeletion, IEnumerable<T> topics, Func<T, Task<ShareTopicOffsets>> change)
    {
        ShareOutcome check = ShareErrors.CheckGroup(group);
        if (check == default)
        {
            check = await queues.Shares.CheckEmptyAsync(group, mayBeNew: !isDeletion);
        }

        if (check != default)
        {
            return new(isDeletion, check, []);
        }

        List<ShareTopicOffsets> results = await EachAsync(topics, change);
        return new(isDeletion, FindUnavailable(results), results);
    }

    /// <summary>Each partition takes a commit, so a request may name it only once.</summary>
    private Task<ChangeShareGroupOffsetsResponse> AlterAsync(KafkaCall call, TopicFinder finder, AlterShareGroupOffsetsRequest request)
    {
        HashSet<(string Topic, int Partition)> named = [];
        return ChangeAsync(
            request.Group, isDeletion: false, request.Topics, topic => AlterAsync(call, finder, new(request.Group), topic, named));
    }

    private async Task<ShareTopicOffsets> AlterAsync(
        KafkaCall call, TopicFinder finder, CursorName group, TopicItems<ShareOffset> wanted, HashSet<(string Topic, int Partition)> named)
    {
        (TopicMetadata? topic, ShareOutcome outcome) = await FindAsync(call, finder, Operation.Read, wanted.Topic);
        List<ShareOffset> results = [];
        bool isCreated = false;
        foreach (ShareOffset at in wanted.Partitions)
        {
            ShareOutcome result;
            if (outcome != default)
            {
                result = outcome;
            }
            else if (at.Partition < 0 || at.Start < 0)
            {
                result = new(KafkaError.InvalidRequest, "the partition and the offset must not be negative");
            }
            else if (!named.Add((wanted.Topic, at.Partition)))
            {
                result = new(KafkaError.InvalidRequest, "the partition is repeated");
            }
            else
            {
                GroupRequest seek = new() { Group = group, Partition = at.Partition, Offset = at.Start };
                BrokerError? error = await queues.Admin.SeekAsync(topic!.Name, seek, asShareGroup: !isCreated);
                result = ShareErrors.Of(error);
            }

            if (result == default)
            {
                isCreated = true;
            }

            results.Add(at with { Outcome = result });
        }

        return new(wanted.Topic, topic?.Uuid.Value ?? default, results);
    }

    private async Task<ShareTopicOffsets> DeleteAsync(KafkaCall call, TopicFinder finder, CursorName group, string name)
    {
        (TopicMetadata? topic, ShareOutcome outcome) = await FindAsync(call, finder, Operation.Read, name);
        if (topic is null)
        {
            return new(name, default, [], outcome);
        }

        BrokerError? error = await queues.Admin.DeleteAsync(topic.Name, group);
        return new(name, topic.Uuid.Value, [], ShareErrors.Of(error));
    }
}
