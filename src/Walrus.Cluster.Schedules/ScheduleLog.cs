using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

internal sealed record Checkpoint(ScheduleProgress Progress, Offset At, LastCopy? LastCopy);

/// <summary>Reads one partition of a schedule topic.</summary>
internal sealed class ScheduleLog(ScheduleContext context, PartitionId partition)
{
    /// <summary>
    /// Passes the next committed records to <paramref name="take"/>. Their values are valid only during that call.
    /// <see cref="PartitionRead.Next"/> is the offset that follows them.
    /// </summary>
    public async Task<string?> ReadAsync(Offset from, Action<PartitionRead> take, CancellationToken stop) =>
        (await ReadAsync(context.Committed, from, take, stop)).Error;

    /// <summary>Like <see cref="ReadAsync(Offset, Action{PartitionRead}, CancellationToken)"/>, for records that must exist.</summary>
    public async Task<string?> RereadAsync(Offset from, Action<PartitionRead> take, CancellationToken stop)
    {
        Attempt<PartitionRead> read = await ReadAsync(context.Committed, from, take, stop);
        if (read.Error is { } error)
        {
            return error;
        }

        return read.Value.Next == from ? ErrorTexts.Unavailable($"offset {from} is not readable yet") : null;
    }

    /// <summary>
    /// Returns the newest checkpoint whose records are in <paramref name="target"/>, or without a target the newest of all. A forced
    /// promotion or a rebuild from object storage can leave the target behind the checkpoints.
    /// </summary>
    public async Task<Attempt<Checkpoint>> FindCheckpointAsync(TopicMetadata topic, TopicMetadata? target, CancellationToken stop)
    {
        if (await context.Ends.FindAsync(partition, stop) is not { } end)
        {
            return Attempt<Checkpoint>.Failed(ErrorTexts.EndUnavailable);
        }

        while (true)
        {
            Attempt<Checkpoint> found = await FindBeforeAsync(topic.Find(partition.Number)!.Start, end, stop);
            if (target is null || found is not { Error: null, Value.LastCopy: { } copy }
                || copy.IsOfFormerTarget(topic.Uuid.Value, target.Uuid.Value))
            {
                return found;
            }

            Attempt<bool> isCopied = await HasCopyAsync(target, copy, stop);
            if (isCopied.Error is { } error)
            {
                return Attempt<Checkpoint>.Failed(error);
            }

            if (isCopied.Value)
            {
                return found;
            }

            end = found.Value.At;
        }
    }

    private async Task<Attempt<bool>> HasCopyAsync(TopicMetadata target, LastCopy copy, CancellationToken stop)
    {
        PartitionId id = new(target.Id, partition.Number);
        if (target.Find(id.Number) is not { } log || await context.Ends.FindAsync(id, stop) is not { } end)
        {
            return Attempt<bool>.Failed(ErrorTexts.Unavailable($"the target {target.Name} is unavailable"));
        }

        if (copy.Offset < log.Start || copy.Offset >= end)
        {
            return new(copy.Offset < end);
        }

        LastCopy? first = null;
        Attempt<PartitionRead> read = await new ScheduleLog(context, id).ReadAsync(context.Uncommitted, copy.Offset, Take, stop);
        bool isCompactedAway = first?.Offset != copy.Offset && target.Configuration.Extra.IsCompacted;
        return new(first == copy || isCompactedAway, read.Error);

        void Take(PartitionRead found) => first = found.Entries is [var one, ..] ? LastCopy.Of(copy.Target, one) : null;
    }

    /// <summary>Searches backwards in growing steps.</summary>
    private async Task<Attempt<Checkpoint>> FindBeforeAsync(Offset start, Offset end, CancellationToken stop)
    {
        Checkpoint? newest = null;
        for (long step = 64, until = end.Value; until > start.Value && newest is null; until -= step, step *= 2)
        {
            for (Offset next = new(Math.Max(start.Value, until - step)); next.Value < until;)
            {
                Attempt<PartitionRead> read = await ReadAsync(context.Uncommitted, next, Take, stop);
                if (read.Error is { } error)
                {
                    return Attempt<Checkpoint>.Failed(error);
                }

                next = read.Value.Status == PartitionReadStatus.AtEnd ? end : read.Value.Next;
            }
        }

        return new(newest ?? new Checkpoint(ScheduleProgress.None, start, LastCopy: null));

        void Take(PartitionRead read)
        {
            foreach (Entry record in read.Entries.TakeWhile(record => record.Offset < end))
            {
                newest = ScheduleProgress.TryRead(record) is { } progress ? new(progress, record.Offset, LastCopy.In(record)) : newest;
            }
        }
    }

    private async Task<Attempt<PartitionRead>> ReadAsync(
        IPartitionReader reader, Offset from, Action<PartitionRead> take, CancellationToken stop)
    {
        // Local reads complete synchronously, and a long scan must not keep a thread from requests.
        await Task.Yield();
        stop.ThrowIfCancellationRequested();
        PartitionRead read = default;
        try
        {
            read = await reader.LendToAsync(group: null, partition, from, ScheduleMachine.BatchBytes, stop);
            if (read.Status is not (PartitionReadStatus.Entries or PartitionReadStatus.AtEnd))
            {
                return Attempt<PartitionRead>.Failed(ErrorTexts.Unavailable(read.Reason ?? $"offset {from} is not readable"));
            }

            Offset next = read.Entries is [.., var last] ? last.Offset.Next : Offset.Max(from, read.Next);
            take(read with { Next = next });
            return new(read with { Entries = [], Buffer = null, Next = next });
        }
        catch (StorageException failure)
        {
            return Attempt<PartitionRead>.Failed(ErrorTexts.Unavailable(failure.Message));
        }
        finally
        {
            read.Buffer?.Release();
        }
    }
}
