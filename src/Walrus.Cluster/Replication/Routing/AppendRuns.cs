using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Tracks each partition's current pipeline of appends that are being forwarded to its leader (<see cref="AppendRun"/>).</summary>
internal sealed class AppendRuns(TimeProvider time)
{
    private readonly ConcurrentDictionary<PartitionId, AppendRun> _runs = new();
    private long _number;

    /// <summary>True if the partition has forwarded appends in flight.</summary>
    public bool IsUnderWay(PartitionId partition) => _runs.ContainsKey(partition);

    /// <summary>
    /// Returns the pipeline of forwarded appends that must finish before this node may append to the partition locally, or null.
    /// </summary>
    public AppendRun? FindBefore(PartitionId partition, SegmentEpoch open)
    {
        if (!_runs.TryGetValue(partition, out AppendRun? run) || !run.TryPass(open, time))
        {
            return run;
        }

        Remove(partition, run);
        return null;
    }

    /// <summary>
    /// Adds an append to the partition's pipeline of forwarded appends, starting one if needed. Returns false if the earlier pipeline
    /// <paramref name="run"/> must finish first.
    /// </summary>
    public bool TryJoin(PartitionId partition, SegmentEpoch epoch, out AppendRun run)
    {
        while (true)
        {
            run = _runs.GetOrAdd(
                partition,
                static (partition, call) => new AppendRun(call.Runs, partition, call.Epoch, Interlocked.Increment(ref call.Runs._number)),
                (Runs: this, Epoch: epoch));
            if (run.TryJoin(epoch))
            {
                return true;
            }

            if (!run.TryPass(epoch, time))
            {
                return false;
            }

            Remove(partition, run); // The thread that finished this pipeline may not have removed it yet.
        }
    }

    /// <summary>Stops tracking a pipeline of forwarded appends that has finished or was abandoned.</summary>
    public void Remove(PartitionId partition, AppendRun run) => _runs.TryRemove(KeyValuePair.Create(partition, run));
}
