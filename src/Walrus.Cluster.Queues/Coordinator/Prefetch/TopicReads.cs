using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Reads a topic's partitions for a cursor or group, with a timeout so that a slow partition does not block the others. A timed-out read
/// continues in the background, and the next call uses its result. A partition that responds late gets a longer timeout. Not thread-safe.
/// </summary>
/// <remarks>The values of a <paramref name="queue"/> stay in pooled buffers. A cursor has no queue.</remarks>
internal sealed class TopicReads(CursorCoordinator owner, TopicId topic, CursorName? queue)
{
    /// <summary>How long a consumer read waits for one partition before it tries the topic's other partitions.</summary>
    public static readonly TimeSpan PartitionReadPatience = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a consumer read waits for a partition that is known to respond slowly, before it tries other partitions.</summary>
    public static readonly TimeSpan SlowPartitionReadPatience = TimeSpan.FromSeconds(1);

    private readonly Dictionary<PartitionNumber, (Offset At, Task<PartitionRead> Read)> _late = [];
    private readonly HashSet<PartitionNumber> _slow = []; // Partitions that get the longer timeout.

    public ReadPrefetcher Prefetcher => field ??= new(owner, topic, ReadOnceAsync);

    /// <summary>Reads from <paramref name="at"/>. Returns Unavailable if the read times out.</summary>
    public async ValueTask<PartitionRead> ReadAsync(PartitionNumber partition, Offset at, int bytesMax, CancellationToken cancellationToken)
    {
        if (_late.TryGetValue(partition, out (Offset At, Task<PartitionRead> Read) late))
        {
            if (!late.Read.IsCompleted)
            {
                return IsLate(partition);
            }

            _late.Remove(partition);
            PartitionRead brought = await late.Read;
            if (brought.Status != PartitionReadStatus.Unavailable)
            {
                _slow.Add(partition);
            }

            if (late.At == at && brought.Status != PartitionReadStatus.AtEnd)
            {
                // Reuse the result of the timed-out read, unless it found the log end, which may have advanced since.
                // Callers use PartitionRead.Newest to detect whether the log was truncated in the meantime.
                return brought;
            }

            brought.Buffer?.Release();
        }

        TimeSpan timeout = _slow.Contains(partition) ? SlowPartitionReadPatience : PartitionReadPatience;
        Task<PartitionRead> read = Prefetcher.ReadAsync(partition, at, owner.Context.Budget.ReadBytes(bytesMax), cancellationToken);
        if (read.IsCompleted || owner.Context.View.State.FindTopic(topic) is { Partitions.Length: 1 })
        {
            return await read;
        }

        long began = owner.Context.Time.GetTimestamp();
        try
        {
            PartitionRead brought = await read.WaitAsync(timeout, owner.Context.Time, cancellationToken);
            if (owner.Context.Time.GetElapsedTime(began) < PartitionReadPatience)
            {
                _slow.Remove(partition);
            }

            return brought;
        }
        catch (TimeoutException)
        {
            _slow.Remove(partition);
            _late.Add(partition, (at, read));
            return IsLate(partition);
        }
    }

    /// <summary>
    /// Checks whether the partition's log has reached the offset <paramref name="at"/>, and reports that in the result's status, without
    /// records. An offset that consumers cannot see, such as a transaction marker or an open transaction's record, also counts. Has no
    /// timeout and is safe to call concurrently.
    /// </summary>
    public async ValueTask<PartitionRead> ProbeAsync(PartitionNumber partition, Offset at, CancellationToken cancellationToken)
    {
        PartitionRead read = await ReadOnceAsync(partition, at, bytesMax: 1, cancellationToken);
        read.Buffer?.Release();
        bool isHidden = read.Status == PartitionReadStatus.AtEnd && (read.Undecided is not null || read.Next > at);
        return read with { Status = isHidden ? PartitionReadStatus.Entries : read.Status, Entries = [], Buffer = null };
    }

    private async ValueTask<PartitionRead> ReadOnceAsync(
        PartitionNumber partition, Offset at, int bytesMax, CancellationToken cancellationToken)
    {
        try
        {
            PartitionId id = new(topic, partition);
            return await (queue is { } group
                ? owner.Context.Reader.LendToAsync(group.Value, id, at, bytesMax, cancellationToken)
                : owner.Context.Reader.ReadAsync(id, at, bytesMax, cancellationToken));
        }
        catch (StorageException e)
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, e.Message);
        }
    }

    /// <summary>Discards the results of prefetches, and of reads that timed out.</summary>
    public void Clear()
    {
        foreach ((_, Task<PartitionRead> read) in _late.Values)
        {
            _ = ReadPrefetcher.DiscardAsync(read);
        }

        _late.Clear();
        Prefetcher.Clear();
    }

    private static PartitionRead IsLate(PartitionNumber partition) =>
        new(PartitionReadStatus.Unavailable, [], default, $"the read of partition {partition} has not completed yet");
}
