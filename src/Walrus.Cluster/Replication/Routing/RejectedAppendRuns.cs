using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Remembers, per sender and partition, the latest pipeline of forwarded appends (<see cref="AppendRun"/>) in which an append was rejected.
/// The rest of that pipeline is rejected too, so that it cannot overtake the retry. Items expire after the sender's timeout.
/// </summary>
internal sealed class RejectedAppendRuns(TimeProvider time)
{
    /// <summary>
    /// When a leader rejects a forwarded append, it remembers the sender and partition, and rejects the appends pipelined behind it to
    /// preserve their order. Expired entries are evicted once the leader remembers this many.
    /// </summary>
    public const int BrokenRunsKept = 4096;

    private static readonly TimeSpan Age = 2 * (ClusterTimeouts.RouteWaitMax + ClusterTimeouts.RouteAnswerMin);

    private readonly ConcurrentDictionary<(NodeIncarnation Sender, PartitionId Partition), Rejection> _last = new();
    private int _tidyAt = BrokenRunsKept;

    /// <summary>
    /// Returns the status with which an earlier append in the sender's pipeline <paramref name="run"/> was rejected, or null.
    /// </summary>
    public AppendStatus? Find(NodeIncarnation sender, PartitionId partition, long run) =>
        _last.TryGetValue((sender, partition), out Rejection rejection) && rejection.Run == run ? rejection.Status : null;

    /// <summary>
    /// Records that a forwarded append was rejected, so that later appends in the sender's pipeline <paramref name="run"/> are rejected
    /// too.
    /// </summary>
    public void Add(NodeIncarnation sender, PartitionId partition, long run, AppendStatus status)
    {
        if (run == 0)
        {
            return; // Pipeline ID 0 means no pipeline. Idempotent batches use it.
        }

        // Keep the entry with the higher pipeline ID, because a rejection in an older pipeline can arrive late. A sender's IDs increase
        // until it restarts.
        Rejection rejected = new(run, status, time.GetTimestamp());
        _ = _last.AddOrUpdate(
            (sender, partition),
            static (_, rejected) => rejected,
            static (_, known, rejected) => known.Run > rejected.Run ? known : rejected,
            rejected);
        if (_last.Count >= Volatile.Read(ref _tidyAt))
        {
            foreach ((var key, Rejection rejection) in _last)
            {
                if (time.GetElapsedTime(rejection.At) > Age)
                {
                    _last.TryRemove(key, out _);
                }
            }

            Volatile.Write(ref _tidyAt, Math.Max(BrokenRunsKept, 2 * _last.Count));
        }
    }

    private readonly record struct Rejection(long Run, AppendStatus Status, long At);
}
