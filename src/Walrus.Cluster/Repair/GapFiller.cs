using Microsoft.Extensions.Logging;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Completes this node's copies of sealed segments from other replicas: what it missed while it was away, copies that it lost, and in place of damaged ones. At
/// a bounded rate (<see cref="Limits.RepairBytesPerSecond"/>), a few at once.
/// </summary>
internal sealed partial class GapFiller(IClusterView view, ISegmentReplicas replicas, ISealedCopies copies, SegmentFill fill, TimeProvider time, ILoggerFactory loggers) : IDisposable
{
    private readonly RepairLog _log = new(loggers.CreateLogger<GapFiller>(), view.Own.Node, "walrus.repair.gaps", "Attempts to complete local copies that lacked entries, by outcome.");
    private readonly TriggeredLoop _loop = new(Limits.RepairInterval, time);
    private uint _turn;

    /// <summary>There may be gaps now: after a reconciliation that found some. Any thread, never waits.</summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>Runs until the token is cancelled; once. Ends only when all that it began has ended.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="Exception">A defect; logged.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using SegmentRuns runs = new(Limits.RepairsPerNodeMax, Limits.RepairRest, time) { Ended = Trigger, Failed = _log.Failed };
        await runs.RunAsync(_loop, _ => LookAsync(runs), defect => _log.Died("Filling gaps", defect), cancellationToken);
    }

    /// <summary>Releases its instruments. After <see cref="RunAsync"/> has ended.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask LookAsync(SegmentRuns runs)
    {
        await runs.SweepAsync();
        IReadOnlyList<ReplicaGap> gaps = replicas.Gaps;
        IReadOnlyList<SegmentId> damaged = replicas.Damaged;
        if (gaps.Count == 0 && damaged.Count == 0)
        {
            fill.Progress.Rested();
        }

        foreach (SegmentId segment in damaged)
        {
            runs.TryBegin(segment, stop => fill.Progress.CountAsync(() => HealAsync(segment, stop)));
        }

        if (view.IsFull(view.Own.Node))
        {
            return; // It would be fetched to be dropped, again and again.
        }

        foreach (ReplicaGap gap in gaps)
        {
            if (!runs.HasRoom)
            {
                return;
            }

            if (gap.From < gap.SealedEnd)
            {
                runs.TryBegin(gap.Segment, stop => fill.Progress.CountAsync(() => FillAsync(gap, stop)));
            }
        }
    }

    /// <summary>True when there is no gap any more.</summary>
    private async Task<bool> FillAsync(ReplicaGap gap, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        string reason = "no other replica answers";
        try
        {
            foreach (NodeId source in Sources(gap.Segment))
            {
                // The list of gaps is as old as the last reconciliation: what has been filled since is not filled again.
                Offset from = Offset.Max(gap.From, replicas.Find(gap.Segment)?.End ?? gap.From);
                (CopyProgress fate, _) = await fill.RunAsync(gap.Segment, source, from, gap.SealedEnd, Limits.PeerWaitMax, cancellationToken);
                if (fate == CopyProgress.Whole)
                {
                    if (from < gap.SealedEnd)
                    {
                        _log.GapFilled(gap with { From = from }, source, time.GetElapsedTime(start));
                    }

                    return true;
                }

                reason = fate == CopyProgress.NotNow ? "the copy does not accept entries now" : $"node {source} does not serve it";
            }
        }
        catch (StorageException failure)
        {
            reason = failure.Message;
        }

        _log.GapStays(gap, reason);
        return false;
    }

    private IEnumerable<NodeId> Sources(SegmentId segment)
    {
        NodeId[] others = view.State.FindPartition(segment.Partition)?.Find(segment.Number) is { } found
            ? [.. found.Replicas.Nodes.Where(node => node != view.Own.Node && view.IsLive(node))]
            : [];
        uint first = Interlocked.Increment(ref _turn);
        return others.Select((_, i) => others[(int)((first + (uint)i) % (uint)others.Length)]);
    }
}
