using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>A queue's open dead letters. <paramref name="Oldest"/> is null if there are none.</summary>
internal sealed record OpenLetters(TopicMetadata Topic, long Count, OldestRecord? Oldest, bool IsComplete);

/// <summary>Describes a queue's failed records, and unblocks one of them.</summary>
internal sealed class QueueOperations(
    IClusterView view, TopicLookup topics, QueueRouter groups, OpenLetterCounter counter, OldestRecords oldest, TimeProvider time)
{
    public required LetterTopics LetterTopics { get; init; }

    /// <summary><paramref name="showsErrors"/> includes the handlers' errors, which can contain a record's data.</summary>
    public async ValueTask<Result<QueueStatusDocument>> DescribeAsync(TopicName name, string group, bool showsErrors)
    {
        Result<QueueKey> key = await FindAsync(name, group);
        if (key.Error is not null || view.State.FindTopic(key.Value.Topic) is not { } topic)
        {
            return key.Error ?? BrokerError.TopicGone(name);
        }

        QueueRpcResponse retries = await groups.CallAsync(new QueueRpcRequest(QueueVerb.ListRetries, key.Value), CancellationToken.None);
        if (retries.Status != CursorStatus.Empty && GroupAdminService.ErrorOf(retries, name) is { } error)
        {
            return error;
        }

        Result<string?> problem = await LetterTopics.FindProblemAsync(group);
        if (problem.Error is not null)
        {
            return problem.Error;
        }

        Result<OpenLetters?> letters = await FindOpenLettersAsync(topic, group);
        return letters.Map(open => new QueueStatusDocument(
            view.State.Queues.Of(group).IsPaused,
            open is null ? null : Describe(open),
            [.. retries.Retries.Select(record => Describe(record, showsErrors))])
        {
            DeadLetterProblem = problem.Value,
        });
    }

    /// <summary>The value is null if the group has no dead-letter topic.</summary>
    public async Task<Result<OpenLetters?>> FindOpenLettersAsync(TopicMetadata topic, string group)
    {
        if (LetterQueue.Find(view.State, topic, group) is not { } queue)
        {
            return default(OpenLetters);
        }

        Result<OpenLetterCount[]> counts = await counter.CountAsync(queue);
        if (counts.Error is not null)
        {
            return counts.Error;
        }

        OldestRecord? first = null;
        foreach (OpenLetterCount count in counts.Value.Where(static count => count.First is not null))
        {
            Result<OldestRecord?> letter = await oldest.FindAsync(queue.Letters, count.Partition.Number, count.First!.Value);
            if (letter.Error is not null)
            {
                return letter.Error;
            }

            first = OldestRecord.Older(first, letter.Value);
        }

        long total = counts.Value.Sum(static count => count.Count);
        return new OpenLetters(queue.Letters, total, first, Array.TrueForAll(counts.Value, static count => count.IsComplete));
    }

    public async ValueTask<BrokerError?> UnblockAsync(TopicName name, UnblockRecordRequest request)
    {
        Result<QueueKey> key = await FindAsync(name, request.Group);
        if ((key.Error ?? Check(name, request)) is { } invalid)
        {
            return invalid;
        }

        QueueRpcRequest call = new(request.DeadLetter ? QueueVerb.GiveUp : QueueVerb.RetryNow, key.Value)
        {
            Partition = new PartitionNumber(request.Partition),
            Position = new Offset(request.Offset),
            Reason = request.DeadLetter ? "an operator has made it a dead letter" : null,
        };
        QueueRpcResponse response = await groups.CallAsync(call, CancellationToken.None);
        string record = $"offset {request.Offset} of {name}/{request.Partition}";
        if (response.Status == CursorStatus.Empty)
        {
            return BrokerError.Invalid(
                $"invalid request: {record} does not await a retry in group {request.Group}; `walrus-cli groups describe {request.Group}` "
                    + "lists the records that do");
        }

        BrokerError? error = GroupAdminService.ErrorOf(response, name);
        if (error is null or { Code: BrokerErrorCode.OutcomeUnknown })
        {
            string action = request.DeadLetter ? "dead-lettered" : "ended the backoff of";
            AuditScope.Current?.Record($"{action} {record} in group {request.Group}", isConfirmed: error is null);
        }

        return error;
    }

    private BrokerError? Check(TopicName name, UnblockRecordRequest request)
    {
        if ((uint)request.Partition >= view.State.FindTopic(name)?.Partitions.Length)
        {
            return BrokerError.UnknownPartition(name, request.Partition);
        }

        if (request.Offset is < 0 or >= Offset.NumberMax)
        {
            return BrokerError.Invalid($"invalid request: {request.Offset} is not a valid offset");
        }

        if (request.DeadLetter && view.State.Queues.Of(request.Group).DropsFailed)
        {
            return BrokerError.Invalid(
                $"invalid request: group {request.Group} writes no dead letters, so the record would be dropped; "
                    + $"run `walrus-cli groups config {request.Group} {QueueConfig.FailedRecords.Name}=keep`");
        }

        return null;
    }

    private async ValueTask<Result<QueueKey>> FindAsync(TopicName name, string group)
    {
        if (!GroupAdminService.TryParseName(group, out CursorName parsed))
        {
            return BrokerError.Invalid(GroupErrors.InvalidGroupName(group));
        }

        TopicSearch search = await topics.CatchUpAndFindAsync(name);
        return search.Topic is { } topic ? new QueueKey(topic.Id, parsed) : search.Error;
    }

    private OpenLettersDocument Describe(OpenLetters open)
    {
        bool isKept = view.State.SettingsOf(open.Topic).Retention == RetentionBounds.Keep;
        return new OpenLettersDocument(open.Topic.Name.Value, open.Count, open.Oldest?.Time, open.IsComplete, isKept);
    }

    private RetryingRecordDocument Describe(RetryingRecord record, bool showsErrors)
    {
        long? next = record.DueIn > TimeSpan.Zero ? (time.GetUtcNow() + record.DueIn).ToUnixTimeMilliseconds() : null;
        return new RetryingRecordDocument(record.Partition.Value, record.Offset.Value, record.Count, next, record.Waiting)
        {
            LastError = showsErrors ? record.Reason : null,
        };
    }
}
