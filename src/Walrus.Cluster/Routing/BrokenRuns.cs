using System.Collections.Concurrent;

namespace Walrus.Cluster;

/// <summary>
/// The runs of other nodes of which this one has refused an entry: it takes no later entry of them, though it might by now, because that would overtake the
/// refused one. A sender begins a new run when it has all answers, or sends nothing again that comes back later, so at most the last run of each sender and
/// partition is of interest, and none for longer than an answer is waited for.
/// </summary>
internal sealed class BrokenRuns(TimeProvider time)
{
    private static readonly TimeSpan Age = 2 * (Limits.RouteWaitMax + Limits.RouteAnswerMin);

    private readonly ConcurrentDictionary<(NodeLife Sender, PartitionId Partition), Refusal> _last = new();
    private int _tidyAt = Limits.BrokenRunsKept;

    /// <summary>Why the run was broken; null when nothing of it was refused.</summary>
    public AppendFate? Find(NodeLife sender, PartitionId partition, long run) =>
        _last.TryGetValue((sender, partition), out Refusal refusal) && refusal.Run == run ? refusal.Fate : null;

    /// <summary>An entry of the run was refused.</summary>
    public void Add(NodeLife sender, PartitionId partition, long run, AppendFate fate)
    {
        if (run == 0)
        {
            return; // Idempotent batches, and all batches from older builds, belong to no run.
        }

        // Runs of one life have rising numbers. A refusal of an earlier one may come late, when its sender has stopped waiting for it.
        Refusal refused = new(run, fate, time.GetTimestamp());
        _ = _last.AddOrUpdate((sender, partition), static (_, refused) => refused, static (_, known, refused) => known.Run > refused.Run ? known : refused, refused);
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

    private readonly record struct Refusal(long Run, AppendFate Fate, long At);
}
