using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The partitions that a group has read to their end and that have not changed since. The group skips them when it looks for records. Not
/// thread-safe.
/// </summary>
internal sealed class IdlePartitions(CoordinatorContext context, TopicId topic)
{
    private readonly Dictionary<PartitionNumber, Offset> _ends = [];
    private int _watched;

    /// <summary>
    /// Reports the partitions that have changed since the last <see cref="Refresh"/>. Null until that method is first called.
    /// </summary>
    public IPartitionWatch? Watch { get; private set; }

    /// <summary>
    /// Stops treating changed partitions as idle, and starts watching partitions that were added to the topic. Call before reading.
    /// </summary>
    /// <returns>True if a partition is no longer idle.</returns>
    public bool Refresh(int partitions)
    {
        int idle = _ends.Count;
        Watch ??= context.Reader.Watch();
        for (; _watched < partitions; _watched++)
        {
            Watch.Add(new PartitionId(topic, new PartitionNumber(_watched)));
        }

        foreach (PartitionId changed in Watch.TakeChanged())
        {
            _ = _ends.Remove(changed.Number);
        }

        return _ends.Count < idle;
    }

    /// <summary>Records that a read at <paramref name="end"/> has found no record.</summary>
    public void Add(PartitionNumber partition, Offset end) => _ends[partition] = end;

    /// <summary>
    /// Records that a read has reached <paramref name="next"/>. At the high watermark, that saves the read which would find no record, and
    /// for which the leader would need a quorum.
    /// </summary>
    public void AddIfAtEnd(PartitionNumber partition, Offset next)
    {
        if (Watch?.FindHighWatermark(new PartitionId(topic, partition)) == next)
        {
            Add(partition, next);
        }
    }

    public bool EndsAt(PartitionNumber partition, Offset offset) => _ends.TryGetValue(partition, out Offset end) && end == offset;

    /// <summary>
    /// Queries the partitions' leaders to confirm that the partitions still have no new records, because change notifications can lag.
    /// Returns the partitions that are not confirmed in time, and stops treating them as idle. The queries run concurrently, so that they
    /// can be batched into fewer peer requests.
    /// </summary>
    public async Task<PartitionNumber[]> TakeUnconfirmedAsync(IReadOnlyList<PartitionNumber> partitions, CancellationToken over)
    {
        Task<Offset?>[] queries = [.. partitions.Select(number => context.FindEnd(new PartitionId(topic, number), over).AsTask())];
        await Task.WhenAll(queries).WaitAsync(TopicReads.PartitionReadPatience, context.Time, over).Quietly();
        List<PartitionNumber> unconfirmed = [];
        foreach ((PartitionNumber partition, Task<Offset?> query) in partitions.Zip(queries))
        {
            if (!query.IsCompletedSuccessfully || await query is not { } end || !EndsAt(partition, end))
            {
                _ = _ends.Remove(partition);
                unconfirmed.Add(partition);
            }
        }

        return [.. unconfirmed];
    }

    /// <summary>Stops watching until the next <see cref="Refresh"/>.</summary>
    public void Clear()
    {
        Watch?.Dispose();
        (Watch, _watched) = (null, 0);
        _ends.Clear();
    }
}
