using System.Security.Cryptography;
using System.Text;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Republishes a queue's dead letters. A cursor in the dead-letter topic stores how far that has come.</summary>
internal sealed class DeadLetterRetryService(
    QueueConfigService configs, OffsetResolver offsets, SharedCursors cursors, Func<RecordMover> newMover, TimeProvider time)
{
    private static readonly TimeSpan StepTime = TimeSpan.FromSeconds(2);

    /// <summary><paramref name="authorizeRead"/> is called with the dead-letter topic.</summary>
    public async ValueTask<Result<DeadLetterRetryDocument>> RetryAsync(
        TopicName topic, RetryDeadLettersRequest request, Func<TopicName, BrokerError?> authorizeRead)
    {
        Result<QueueSettings> settings = await configs.FindAsync(request.Group);
        if (settings is not { Error: null, Value.DeadLetterTopic: { } name })
        {
            return settings.Error ?? BrokerError.Invalid(
                $"invalid request: group {request.Group} has no dead-letter topic; set {QueueConfig.DeadLetterTopic.Name}");
        }

        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Ends)> letters = authorizeRead(name) ?? await FindEndsAsync(name);
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Ends)> source = letters.Error ?? await FindEndsAsync(topic);
        if (source.Error is { } error)
        {
            return error;
        }

        if (source.Value.Topic.Configuration.Extra.IsCompacted)
        {
            return BrokerError.Invalid(
                $"invalid request: topic {topic} is compacted, so republished records would replace newer values of their keys; "
                    + $"process the letters in {name} with a consumer");
        }

        if (request.Until is null && await FindOpenTransactionAsync(letters.Value.Topic, letters.Value.Ends) is { } blocked)
        {
            return blocked;
        }

        // The ends are fixed by the first request, because republished records can fail again.
        IEnumerable<long> ends = letters.Value.Ends.Select(static at => at.End);
        long[] until = [.. ends.Zip(request.Until ?? ends, Math.Min)];
        Step step = new(source.Value.Topic, source.Value.Ends, request.Group, newMover(), time.GetTimestamp());
        BrokerError? failure = null;
        for (int number = 0; number < until.Length && failure is null && !step.IsOver; number++)
        {
            failure = until[number] <= 0 ? null : await RetryAsync(step, letters.Value.Topic, number, until[number]);
            until[number] = step.IsOver ? until[number] : 0;
        }

        AuditScope.Current?.Record($"republished {step.Republished} dead letters of group {request.Group} to {topic}", failure is null);
        return failure is null ? new DeadLetterRetryDocument(step.Republished, step.Missing, step.IsOver ? until : null)
            : step.Missing > 0 ? BrokerError.OutcomeUnknown($"{failure.Message}; {step.Missing} letters without a record were skipped")
            : failure.Code == BrokerErrorCode.Unavailable && step.Republished > 0 ? BrokerError.OutcomeUnknown(failure.Message)
            : failure;
    }

    private ValueTask<Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)>> FindEndsAsync(TopicName topic) =>
        offsets.ResolveAsync(topic, new LogPosition(LogPositionKind.End), partitions: null);

    /// <summary>Letters behind an open transaction are not readable, and the retry would appear complete without them.</summary>
    private async Task<BrokerError?> FindOpenTransactionAsync(TopicMetadata letters, PartitionOffsetDocument[] ends)
    {
        RecordMover mover = newMover();
        foreach (PartitionOffsetDocument at in ends)
        {
            if (await mover.ReadAsync(letters.PartitionId(at.Partition), new Offset(at.End)) is { Undecided: { } open })
            {
                return BrokerError.Invalid(
                    $"invalid request: {letters.Name}/{at.Partition} has an open transaction at offset {open}; retry when it has ended");
            }
        }

        return null;
    }

    private async Task<BrokerError?> RetryAsync(Step step, TopicMetadata letters, int number, long end)
    {
        PartitionId partition = letters.PartitionId(number);
        CursorRpcResponse cursor = await cursors.PositionAsync(partition, step.Cursor, CancellationToken.None);
        for (Offset at = cursor.Position ?? Offset.Zero; cursor.Status == CursorStatus.Done && at.Value < end && !step.IsOver;)
        {
            PartitionRead read = await step.Mover.ReadAsync(partition, at);
            Offset next = read.Entries is [.., var last] ? last.Offset.Next : Offset.Max(read.Start, read.Next);
            if (next <= at)
            {
                return BrokerError.Unavailable(read.Reason ?? $"offset {at} of {letters.Name}/{number} is not readable yet");
            }

            (Offset failed, BrokerError? error) = await step.RepublishAsync(read.Entries.Where(letter => letter.Offset.Value < end));
            at = error is null ? Offset.Min(next, new Offset(end)) : failed;
            cursor = await cursors.CommitAsync(partition, step.Cursor, at, CancellationToken.None);
            if (error is not null)
            {
                return error;
            }

            step.IsOver = time.GetElapsedTime(step.Began) >= StepTime;
        }

        return cursor.Status == CursorStatus.Done ? null : GroupAdminService.ErrorOf(cursor.Status, letters.Name, cursor.Reason);
    }

    /// <summary>The work of one request.</summary>
    private sealed record Step(TopicMetadata Topic, PartitionOffsetDocument[] Ends, string Group, RecordMover Mover, long Began)
    {
        /// <summary>The names are hashed, because together they can exceed the length of a cursor name.</summary>
        public CursorName Cursor =>
            new($"retry-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Topic.Name}\n{Group}")), 0, 16)}");

        public long Republished { get; private set; }

        public long Missing { get; private set; }

        public bool IsOver { get; set; }

        /// <summary>Returns the first letter that failed, or a null error.</summary>
        public async Task<(Offset Letter, BrokerError? Error)> RepublishAsync(IEnumerable<Entry> letters)
        {
            List<(Offset Letter, Task<BrokerError?> Outcome)> appends = [];
            foreach (Entry letter in letters)
            {
                if (DeadLetterFormat.SourceOf(letter, Topic.Name, Group) is not var (partition, offset))
                {
                    continue;
                }

                await Mover.WaitForCapacityAsync();
                Result<Entry?> found = DeadLetterFormat.HasCopy(letter) ? letter : await FindOriginalAsync(letter, partition, offset);
                if (found.Error is not null)
                {
                    appends.Add((letter.Offset, Task.FromResult<BrokerError?>(found.Error)));
                    break;
                }

                Missing += found.Value is null ? 1 : 0;
                if (found.Value is { } record)
                {
                    appends.Add((letter.Offset, Mover.AppendAsync(Topic, partition, DeadLetterFormat.Revive(record, Group))));
                }
            }

            BrokerError?[] errors = await Task.WhenAll(appends.Select(static append => append.Outcome));
            Republished += errors.Count(static error => error is null);
            return appends.Select(static append => append.Letter).Zip(errors).FirstOrDefault(static one => one.Second is not null);
        }

        private async ValueTask<Result<Entry?>> FindOriginalAsync(Entry letter, int partition, Offset offset) =>
            partition >= Ends.Length || offset.Value >= Ends[partition].End ? (Entry?)null
            : (await Mover.FindAsync(Topic.PartitionId(partition), offset))
                .Map(record => record is not null && DeadLetterFormat.RefersTo(letter, record) ? record : null);
    }
}
