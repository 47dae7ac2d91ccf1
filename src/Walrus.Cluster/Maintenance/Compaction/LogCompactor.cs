using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Compacts the partitions that this node leads, one pass at a time (docs/internals/decisions/0032-log-compaction.md).</summary>
internal sealed class LogCompactor : IDisposable
{
    /// <summary>
    /// The maximum backoff after a pass that failed once it had reserved its output segment. The backoff is long, because each such failure
    /// leaves two empty segments in the metadata until a pass succeeds.
    /// </summary>
    private static readonly TimeSpan MaxBackoffAfterSlot = TimeSpan.FromHours(1);

    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);

    private readonly CompactionDependencies _context;
    private readonly ILedSegments _led;
    private readonly RolloverMonitor _rollover;
    private readonly CompactionLog _log;
    private readonly TriggeredLoop _loop;
    private readonly ConcurrentDictionary<PartitionId, (long At, TimeSpan Backoff)> _failed = new();

    /// <summary>Entries outlive this node's leadership, which may end with every rollover.</summary>
    private readonly Dictionary<PartitionId, UploadedStableEnd> _uploaded = [];
    private (PartitionId Partition, Task Task)? _pass;
    private PartitionId _previous;
    private ClusterMetadata _withoutPendingPasses = ClusterMetadata.Empty;

    public LogCompactor(CompactionDependencies context, ILedSegments led, RolloverMonitor rollover, ILoggerFactory loggers)
    {
        (_context, _led, _rollover) = (context, led, rollover);
        _log = new CompactionLog(loggers.CreateLogger<LogCompactor>(), context.View.Meters, () => _failed.Count);
        _loop = new TriggeredLoop(context.Options.Interval, context.Time);
    }

    /// <summary>Runs until cancelled, then waits for any running pass to stop. Unexpected exceptions are logged and rethrown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await _loop.RunAsync(CheckAsync, _context.Options.Interval / 20, stop.Token)
                .ReportingDefectsAsync(_log.Died, cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await (_pass?.Task ?? Task.CompletedTask).Quietly();
        }
    }

    /// <summary>Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        if (_pass is { Task.IsCompleted: true } finished)
        {
            _pass = null;
            await finished.Task;
        }

        ClusterMetadata state = _context.View.State;
        await AbortOrphansAsync(state, cancellationToken);
        OpenSegmentFacts[] led =
            state.Topics.Values.Any(state.Compacts) ? [.. _led.Open.Where(open => state.Compacts(open.Partition.Topic))] : [];
        Array.ForEach([.. _failed.Keys.Except(led.Select(static open => open.Partition))], id => _failed.TryRemove(id, out _));
        Array.ForEach([.. _uploaded.Keys.Where(id => !IsTiered(state, id))], id => _uploaded.Remove(id));

        // Continue after the last compacted partition, so that a busy one cannot starve the others.
        List<OpenSegmentFacts> rolls = [];
        List<MetadataCommand> commands = [];
        foreach (OpenSegmentFacts open in led.OrderBy(open => (open.Partition.CompareTo(_previous) <= 0, open.Partition)))
        {
            if (ObservePolicy(open.Partition) is not { } policy || policy.Partition.Last.Number != open.Segment
                || IsBackingOff(open.Partition))
            {
                continue;
            }

            switch (policy.Decide(open, worker => IsRunning(worker, open.Partition)))
            {
                case CompactionStep.Abort:
                    commands.Add(new AbortCompaction(open.Partition, policy.Partition.Compaction.LastSlot));
                    break;
                case CompactionStep.StartTombstoneRetention:
                    commands.Add(new StartTombstoneRetention(open.Partition, policy.Partition.First.Number, policy.Now));
                    break;
                case CompactionStep.Roll:
                    rolls.Add(open);
                    break;
                case CompactionStep.Compact when _pass is null && _context.Pause?.IsActive != true:
                    Start(open.Partition, policy.ForPass(), cancellationToken);
                    break;
            }
        }

        // Failed proposals can be ignored: the next periodic check proposes them again if they are still needed.
        await Task.WhenAll(commands.Select(command => _context.Proposer.ProposeAsync(command, cancellationToken).AsTask()));
        await _rollover.RollInPlaceAsync(rolls, RolloverReason.Compaction, cancellationToken);
    }

    private static bool IsTiered(ClusterMetadata state, PartitionId id) =>
        state.TierId != Guid.Empty && TierPolicy.SettingsOf(state.FindTopic(id.Topic)) is not null;

    /// <summary>Returns a partition's policy. For a tiered topic, first updates its <see cref="UploadedStableEnd"/>.</summary>
    private CompactionPolicy? ObservePolicy(PartitionId id)
    {
        CompactionPolicy? policy = _context.PolicyOf(id);
        if (policy is not { StableEnd: { } stableEnd, Partition: var partition } || !IsTiered(_context.View.State, id))
        {
            return policy;
        }

        if (_context.Replicas.Find(new SegmentId(id, partition.Last.Number)) is { } replica)
        {
            _uploaded[id] = _uploaded.GetValueOrDefault(id).Observe(partition, stableEnd, replica.End);
        }

        return policy.Value with { UploadedStableEnd = _uploaded.GetValueOrDefault(id).Value };
    }

    /// <summary>
    /// Cancels pending compaction passes that the partition's leader would never cancel. One case is a pass that failed on this node, which
    /// a leader on another node assumes is still running. The other is a pass of a topic that is no longer compacted.
    /// </summary>
    private async Task AbortOrphansAsync(ClusterMetadata state, CancellationToken cancellationToken)
    {
        NodeId own = _context.View.Own.Node;
        bool hasPendingPass = false;
        foreach (PartitionId id in state.PartitionsChangedSince(_withoutPendingPasses))
        {
            if (state.FindPartition(id) is not { PendingOutput: { } output } partition)
            {
                continue;
            }

            hasPendingPass = true;
            if (_pass?.Partition != id
                && (partition.Compaction.Pending!.Worker.Node == own || (!state.Compacts(id.Topic) && partition.Last.Leader.Node == own)))
            {
                _ = await _context.Proposer.ProposeAsync(new AbortCompaction(id, output.Number), cancellationToken);
            }
        }

        if (!hasPendingPass)
        {
            _withoutPendingPasses = state;
        }
    }

    private bool IsRunning(NodeIncarnation worker, PartitionId partition) => worker.Node == _context.View.Own.Node
        ? _pass?.Partition == partition
        : _context.View.State.FindNode(worker.Node)?.CurrentIncarnation == worker && _context.View.IsLive(worker.Node);

    private bool IsBackingOff(PartitionId partition) =>
        _failed.TryGetValue(partition, out (long At, TimeSpan Backoff) failure)
            && _context.Time.GetElapsedTime(failure.At) < failure.Backoff;

    private void Start(PartitionId partition, CompactionPolicy policy, CancellationToken cancellationToken)
    {
        Task pass = BackgroundWork.Start(() => CompactAsync(partition, policy, cancellationToken), CancellationToken.None);
        (_pass, _previous) = ((partition, pass), partition);
        _ = pass.ContinueWith(_ => _loop.Trigger(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Current);
    }

    private async Task CompactAsync(PartitionId partition, CompactionPolicy policy, CancellationToken cancellationToken)
    {
        CompactionPass pass = new(_context, _log, partition);
        WorkResult result;
        try
        {
            result = await pass.RunAsync(policy, cancellationToken);
        }
        catch (Exception exception) when (exception is StorageException or InvalidDataException)
        {
            result = WorkResult.Failure(exception.Message);
        }

        TimeSpan previous =
            _failed.TryRemove(partition, out (long At, TimeSpan Backoff) earlier) ? earlier.Backoff : _context.Options.Interval;
        if (!result.IsSuccess && _context.PolicyOf(partition) is not null)
        {
            TimeSpan backoff = new(Math.Min(2 * previous.Ticks, (pass.HasUsedSlot ? MaxBackoffAfterSlot : MaxBackoff).Ticks));
            _failed[partition] = (_context.Time.GetTimestamp(), backoff);
            _log.Failed(partition, result.Reason, backoff);
        }
    }
}
