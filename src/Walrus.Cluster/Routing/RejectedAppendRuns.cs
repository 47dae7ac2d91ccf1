using System.Collections.Concurrent;

namespace Walrus.Cluster;

/// <summary>
/// Remembers each sender's latest rejected <see cref="AppendRun"/> per partition, so that the rest of that run is rejected too and cannot
/// overtake the retry. Items expire after the sender's timeout.
/// </summary>
internal sealed class RejectedAppendRuns(TimeProvider time)
{
    private static readonly TimeSpan Age = 2 * (Limits.RouteWaitMax + Limits.RouteAnswerMin);

    private readonly ConcurrentDictionary<(NodeIncarnation Sender, PartitionId Partition), Refusal> _last = new();
    private int _tidyAt = Limits.BrokenRunsKept;

    /// <summary>Returns the status with which the run was rejected, or null.</summary>
    public AppendStatus? Find(NodeIncarnation sender, PartitionId partition, long run) =>
        _last.TryGetValue((sender, partition), out Refusal refusal) && refusal.Run == run ? refusal.Fate : null;

    /// <summary>Records that an append of the run was rejected.</summary>
    public void Add(NodeIncarnation sender, PartitionId partition, long run, AppendStatus fate)
    {
        if (run == 0)
        {
            return; // Idempotent batches, and all batches from older builds, belong to no run.
        }

        // Run IDs increase per incarnation, so a late rejection must not replace a newer run.
        Refusal refused = new(run, fate, time.GetTimestamp());
        _ = _last.AddOrUpdate(
            (sender, partition),
            static (_, refused) => refused,
            static (_, known, refused) => known.Run > refused.Run ? known : refused,
            refused);
        if (_last.Count >= Volatile.Read(ref _tidyAt))
        {
            foreach ((var key, Refusal refusal) in _last)
            {
                if (time.GetElapsedTime(refusal.At) > Age)
                {
                    _last.TryRemove(key, out _);
                }
            }

            Volatile.Write(ref _tidyAt, Math.Max(Limits.BrokenRunsKept, 2 * _last.Count));
        }
    }

    private readonly record struct Refusal(long Run, AppendStatus Fate, long At);
}
