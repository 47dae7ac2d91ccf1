using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Node.Schedules;

/// <summary>Reads one partition of a schedule topic.</summary>
internal sealed class ScheduleLog(ScheduleContext context, PartitionId partition)
{
    private const int ReadBytes = 256 * 1024;

    /// <summary>
    /// Passes the next committed records to <paramref name="take"/>, with the offset that follows them. The result has no records, because
    /// their values are valid only during that call.
    /// </summary>
    public Task<Result<PartitionRead>> ReadAsync(Offset from, Action<IReadOnlyList<Entry>, Offset> take, CancellationToken stop) =>
        ReadAsync(context.Committed, from, take, stop);

    /// <summary>Returns the newest checkpoint and its offset. Searches backwards in growing steps.</summary>
    public async Task<Result<(ScheduleProgress Progress, Offset At)>> FindCheckpointAsync(Offset start, CancellationToken stop)
    {
        if (await context.Ends.FindAsync(partition, stop) is not { } end)
        {
            return BrokerError.EndUnavailable;
        }

        (ScheduleProgress Progress, Offset At)? newest = null;
        for (long step = 64, until = end.Value; until > start.Value && newest is null; until -= step, step *= 2)
        {
            for (Offset next = new(Math.Max(start.Value, until - step)); next.Value < until;)
            {
                Result<PartitionRead> read = await ReadAsync(context.Uncommitted, next, Take, stop);
                if (read.Error is { } error)
                {
                    return error;
                }

                next = read.Value.Status == PartitionReadStatus.AtEnd ? end : read.Value.Next;
            }
        }

        return newest ?? (ScheduleProgress.None, start);

        void Take(IReadOnlyList<Entry> records, Offset _)
        {
            foreach (Entry record in records)
            {
                newest = ScheduleProgress.TryRead(record) is { } progress ? (progress, record.Offset) : newest;
            }
        }
    }

    private async Task<Result<PartitionRead>> ReadAsync(
        IPartitionReader reader, Offset from, Action<IReadOnlyList<Entry>, Offset> take, CancellationToken stop)
    {
        // Local reads complete synchronously, and a long scan must not keep a thread from requests.
        await Task.Yield();
        stop.ThrowIfCancellationRequested();
        PartitionRead read = default;
        try
        {
            read = await reader.LendAsync(partition, from, ReadBytes, stop);
            if (read.Status is not (PartitionReadStatus.Entries or PartitionReadStatus.AtEnd))
            {
                return BrokerError.Unavailable(read.Reason ?? $"offset {from} is not readable");
            }

            Offset next = read.Entries is [.., var last] ? last.Offset.Next : Offset.Max(from, read.Next);
            take(read.Entries, next);
            return read with { Entries = [], Buffer = null, Next = next };
        }
        catch (StorageException failure)
        {
            return BrokerError.Unavailable(failure.Message);
        }
        finally
        {
            read.Buffer?.Release();
        }
    }
}
