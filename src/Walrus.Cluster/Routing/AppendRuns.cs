using System.Collections.Concurrent;

namespace Walrus.Cluster;

/// <summary>
/// What this node has on its way to other leaders: at most one <see cref="AppendRun"/> for each partition, apart from those that were given up.
/// </summary>
internal sealed class AppendRuns(TimeProvider time)
{
    private readonly ConcurrentDictionary<PartitionId, AppendRun> _runs = new();
    private long _number;

    /// <summary>Whether entries of that partition are on their way. Costs a look.</summary>
    public bool IsUnderWay(PartitionId partition) => _runs.ContainsKey(partition);

    /// <summary>The run that must be over before this node appends to the partition's open segment itself; null when there is none.</summary>
    public AppendRun? FindBefore(PartitionId partition, SegmentEpoch open)
    {
        if (!_runs.TryGetValue(partition, out AppendRun? run) || !run.TryPass(open, time))
        {
            return run;
        }

        Remove(partition, run);
        return null;
    }

    /// <summary>Joins the partition's run, or begins one. False when <paramref name="run"/> must be over first.</summary>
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

            Remove(partition, run); // If it has just ended, the thread that ended it may not have removed it yet.
        }
    }

    /// <summary>Forgets a run that no append waits for any more.</summary>
    public void Remove(PartitionId partition, AppendRun run) => _runs.TryRemove(KeyValuePair.Create(partition, run));
}
