using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Producer state derived from local replicas.</content>
public sealed partial class SegmentHost
{
    /// <summary>
    /// Recovers the producers' sequence numbers for a new segment leader, which needs them to accept idempotent writes. Set before
    /// <see cref="StartAsync"/>.
    /// </summary>
    internal ISequencePreparer? Preparer
    {
        get => _reconciler.Preparer;
        set => _reconciler.Preparer = value;
    }

    /// <summary>
    /// Merges a sealed segment's producer state into <paramref name="table"/>. Returns false if the local replica is missing or incomplete.
    /// A replica that was loaded from disk at startup is scanned from its last checkpoint on first use.
    /// </summary>
    /// <exception cref="StorageException">The replica cannot be read.</exception>
    internal async Task<bool> AddProducersAsync(SegmentId segment, Offset end, ProducerTable table, CancellationToken cancellationToken)
    {
        if (_catalog.FindReplica(segment) is not { Log: { } log, Leader: null } copy)
        {
            // There is no local replica, or this node still leads the segment because it has not applied the seal yet. The caller retries.
            return false;
        }

        await copy.LeaderEnded.WaitAsync(cancellationToken);
        await _indexer.CompleteAsync(copy, end, cancellationToken);
        lock (copy.Gate)
        {
            // Appends update the log and the producer index under this lock, so the index includes every batch in the log.
            copy.Producers?.AddTo(table, end);
            return log.End >= end;
        }
    }

    /// <inheritdoc cref="ProducerIndexer.RunAsync"/>
    internal Task SaveProducersAsync(CancellationToken cancellationToken) => _indexer.RunAsync(cancellationToken);

    /// <inheritdoc/>
    public Offset? FindStableEnd(SegmentId segment) => _reconciler.FindLeader(segment)?.FindStableEnd();

    /// <summary>Describes a partition's producers. Returns null unless this node leads it and has recovered their state.</summary>
    internal ProducerSummary[]? DescribeProducers(PartitionId partition) =>
        _reconciler.Leaders.GetValueOrDefault(partition)?.DescribeProducers(onlyOpen: false);

    /// <summary>The open transactions in the partitions that this node leads.</summary>
    internal IEnumerable<(PartitionId Partition, ProducerSummary Producer)> OpenTransactions =>
        _reconciler.Leaders.SelectMany(
            static led => led.Value.DescribeProducers(onlyOpen: true) ?? [], static (led, producer) => (led.Key, producer));

    /// <summary>
    /// Removes idle producers, and measures the rest. Returns the partitions that need a rollover, which frees the other idle producers in
    /// the indexes of their replicas, and shortens the scan after a restart.
    /// </summary>
    internal HashSet<PartitionId> RemoveIdleProducers(ProducerBudget budget)
    {
        const int WorthARollover = 32;
        HashSet<PartitionId> toRoll = [];
        long bytes = 0;
        foreach (LocalReplica copy in _catalog.All.Where(static copy => copy.Producers is not null))
        {
            PartitionId partition = copy.Id.Partition;
            if (copy.Leader is null && _catalog.Metadata.FindPartition(partition)?.Witness?.Number.Value > copy.Id.Number.Value)
            {
                copy.ForgetProducers(); // The later snapshots went to other nodes.
            }

            bytes += copy.Producers?.RemoveIdle(copy.Committed, budget.Retention) ?? 0;
            if (copy.Leader is { } leader)
            {
                bytes += leader.RemoveIdleProducers();
                if (copy.Producers is { } index && (index.HasManyRemoved || index.HasMoreExpiredThan(WorthARollover)))
                {
                    toRoll.Add(partition);
                }
            }
        }

        budget.SetBytes(bytes);
        return toRoll;
    }

    /// <summary>The number of replicas with a producer index in memory.</summary>
    internal int CopiesWithProducers => _catalog.All.Count(static copy => copy.Producers is not null);

    /// <summary>Evicts the producer indexes of earlier segments, once the snapshot for <paramref name="segment"/> is stored.</summary>
    internal void ForgetProducersBelow(SegmentId segment)
    {
        int first = _catalog.Metadata.FindPartition(segment.Partition)?.First.Number.Value ?? segment.Number.Value;
        for (int number = segment.Number.Value - 1; number >= first; number--)
        {
            _catalog.FindReplica(new SegmentId(segment.Partition, new SegmentNumber(number)))?.ForgetProducers();
        }
    }
}
