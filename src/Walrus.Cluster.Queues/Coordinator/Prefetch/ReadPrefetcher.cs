using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>Reads a backlog's next records while consumers process the previous ones. Not thread-safe.</summary>
internal sealed class ReadPrefetcher(
    CursorCoordinator owner, TopicId topic, Func<PartitionNumber, Offset, int, CancellationToken, ValueTask<PartitionRead>> read)
{
    private const int PartitionsMax = 8;
    private const int Bytes = QueueRpcRequest.GroupAnswerBytes;

    private readonly Dictionary<PartitionNumber, (Offset At, Task<PartitionRead> Read)> _started = [];

    /// <summary>Does nothing if half of the node's read-ahead memory is in use, which leaves the rest to requested reads.</summary>
    public void Start(PartitionNumber partition, Offset at)
    {
        if (_started.Count < PartitionsMax && !_started.ContainsKey(partition)
            && owner.Context.Budget.Bytes < ReadAheadShare.CursorReadAheadBytesMax / 2)
        {
            owner.ReadAhead.Add(Bytes);
            CancellationToken over = owner.Over;
            _started.Add(partition, (at, BackgroundWork.Start(() => read(partition, at, Bytes, over).AsTask(), CancellationToken.None)));
        }
    }

    /// <summary>Returns the prefetched records if they are still in the log, and otherwise reads.</summary>
    public async Task<PartitionRead> ReadAsync(PartitionNumber partition, Offset at, int bytesMax, CancellationToken cancellationToken)
    {
        if (Take(partition, at) is { } started)
        {
            PartitionRead prefetched = await started;
            if (prefetched is { Status: PartitionReadStatus.Entries, Entries: [.., var last] }
                && owner.Context.View.State.FindPartition(new PartitionId(topic, partition)) is { } log
                && log.Start <= at && log.FindTruncation(last.Offset.Next, prefetched.Newest) is null)
            {
                return prefetched;
            }

            prefetched.Buffer?.Release();
        }

        return await read(partition, at, bytesMax, cancellationToken);
    }

    public void Clear()
    {
        foreach (PartitionNumber partition in _started.Keys.ToArray())
        {
            _ = Take(partition, at: null);
        }
    }

    /// <summary>Releases the buffer of a read whose result is no longer needed.</summary>
    public static async Task DiscardAsync(Task<PartitionRead> unused)
    {
        await unused.Quietly();
        if (unused.IsCompletedSuccessfully)
        {
            (await unused).Buffer?.Release();
        }
    }

    /// <summary>Discards the partition's prefetch if it started at another offset.</summary>
    private ValueTask<PartitionRead>? Take(PartitionNumber partition, Offset? at)
    {
        if (!_started.Remove(partition, out (Offset At, Task<PartitionRead> Read) started))
        {
            return null;
        }

        owner.ReadAhead.Add(-Bytes);
        if (started.At == at)
        {
            return new(started.Read);
        }

        _ = DiscardAsync(started.Read);
        return null;
    }
}
