using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Repairs this node's incomplete, missing or corrupt replicas of sealed segments from other replicas. Throttled to
/// <c>--repair-rate</c>.
/// </summary>
internal sealed class GapFiller(
    IClusterView view, ISegmentReplicas replicas, ISealedReplicas copies, SegmentFill fill, TimeProvider time, ILoggerFactory loggers)
    : IDisposable
{
    /// <summary>Backoff after a failed segment repair.</summary>
    public static readonly TimeSpan RepairRest = TimeSpan.FromSeconds(5);

    /// <summary>Interval between scans for incomplete or missing replicas.</summary>
    public static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(1);

    private readonly RepairLog _log = new(
        loggers.CreateLogger<GapFiller>(),
        view.Meters,
        "walrus.repair.gaps",
        "Attempts to fetch missing records for local replicas, by outcome.");
    private readonly TriggeredLoop _loop = new(RepairInterval, time);
    private uint _turn;

    /// <summary>Requests a scan for local replicas that are missing, incomplete or corrupt. Thread-safe and non-blocking.</summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>Runs until cancelled, then waits for all repairs to stop. Unexpected exceptions are logged and rethrown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using SegmentJobs runs = new(CopyWork.RepairsPerNodeMax, RepairRest, time) { Ended = Trigger, Failed = _log.Failed };
        await runs.RunAsync(
            _loop, _ => LookAsync(runs), defect => _log.Died("Fetching missing records for local replicas", defect), cancellationToken);
    }

    /// <summary>Releases the metrics. Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask LookAsync(SegmentJobs runs)
    {
        await runs.SweepAsync();
        IEnumerable<ReplicaGap> gaps = replicas.EnumerateGaps();
        IReadOnlyList<SegmentId> damaged = replicas.Damaged;
        if (!gaps.Any() && damaged.Count == 0)
        {
            fill.Progress.Rested();
        }

        foreach (SegmentId segment in damaged.Where(IsSealed))
        {
            runs.TryBegin(segment, stop => fill.Progress.CountAsync(() => HealAsync(segment, stop)));
        }

        if (view.IsFull(view.Own.Node))
        {
            return; // A full disk could not store the fetched data.
        }

        foreach (ReplicaGap gap in gaps.Where(static gap => gap.From < gap.SealedEnd).TakeWhile(_ => runs.HasRoom))
        {
            runs.TryBegin(gap.Segment, stop => fill.Progress.CountAsync(() => FillAsync(gap, stop)));
        }
    }

    /// <summary>Fetches a replica's missing records. Returns true if the replica is then complete.</summary>
    private async Task<bool> FillAsync(ReplicaGap gap, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        string? retryReason = await TrySourcesAsync(gap.Segment, async source =>
        {
            // The replica may have grown since its missing range was computed, so start at its current end offset.
            Offset from = Offset.Max(gap.From, replicas.Find(gap.Segment)?.End ?? gap.From);
            (CopyProgress progress, _) =
                await fill.RunAsync(gap.Segment, source, from, gap.SealedEnd, PeerOptions.WaitMax, cancellationToken);
            if (progress != CopyProgress.Whole)
            {
                return progress == CopyProgress.NotNow
                    ? "the local replica cannot be written to at the moment"
                    : $"node {source} cannot serve the segment";
            }

            if (from < gap.SealedEnd)
            {
                _log.GapFilled(gap with { From = from }, source, time.GetElapsedTime(start));
            }

            return null;
        });
        if (retryReason is not null && IsKnownToExist(gap.Segment))
        {
            _log.GapStays(gap, retryReason);
        }

        return retryReason is null;
    }

    private bool IsSealed(SegmentId segment) =>
        view.State.FindPartition(segment.Partition)?.FindStored(segment.Number) is { IsSealed: true };

    /// <summary>Until a starting node has applied its own registration, its metadata can list segments that are long deleted.</summary>
    private bool IsKnownToExist(SegmentId segment) =>
        view.State.FindNode(view.Own.Node)?.CurrentIncarnation == view.Own
        && view.State.FindPartition(segment.Partition)?.Find(segment.Number) is not null;

    /// <summary>
    /// Replaces a corrupt replica with a new copy from another node. Returns false if that fails, for example because no node can serve the
    /// segment. The corrupt replica then serves the records that are still readable.
    /// </summary>
    private async Task<bool> HealAsync(SegmentId segment, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        string? retryReason = await TrySourcesAsync(segment, async source =>
        {
            if (await copies.BeginReplacementAsync(segment, cancellationToken) is not { } replacement)
            {
                return null;
            }

            (CopyProgress progress, _) = await fill.RunAsync(
                segment,
                source,
                (replacement.End, replacement.SealedEnd),
                copies.FillReplacementAsync,
                PeerOptions.WaitMax,
                cancellationToken);
            if (progress == CopyProgress.Whole && await copies.ReplaceAsync(segment, cancellationToken))
            {
                _log.Healed(segment, source, time.GetElapsedTime(start));
                return null;
            }

            return progress is CopyProgress.NotNow or CopyProgress.Whole
                ? "the replacement replica cannot be written to at the moment"
                : $"node {source} cannot serve the segment";
        });
        if (retryReason is not null && copies.ServeDamaged(segment))
        {
            _log.NotHealed(segment, retryReason);
        }

        return retryReason is null;
    }

    /// <summary>Tries the other live replicas round-robin. Returns null on success, or the last error message.</summary>
    private async Task<string?> TrySourcesAsync(SegmentId segment, Func<NodeId, Task<string?>> attempt)
    {
        NodeId[] others = view.State.FindPartition(segment.Partition)?.Find(segment.Number) is { } found
            ? [.. found.Replicas.Nodes.Where(node => node != view.Own.Node && view.IsLive(node))]
            : [];
        uint first = Interlocked.Increment(ref _turn);
        string? retryReason = "no other replica is reachable";
        try
        {
            for (uint i = 0; i < others.Length && retryReason is not null; i++)
            {
                retryReason = await attempt(others[(first + i) % others.Length]);
            }

            return retryReason;
        }
        catch (StorageException failure)
        {
            return failure.Message;
        }
    }
}
