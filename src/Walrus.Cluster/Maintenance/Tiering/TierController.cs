using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>
/// Runs tiered storage on one node (docs/internals/decisions/0036-tiered-storage.md). Every node rolls over and uploads its own segments.
/// The metadata leader also drops the replicas of uploaded segments, deletes obsolete objects and writes metadata backups (manifests). No
/// request is sent to the object store until a topic is tiered.
/// </summary>
internal sealed class TierController
{
    private const string Upload = "upload";
    private const int UploadsMax = 2;

    private static readonly TimeSpan SaveDeletionsTimeout = TimeSpan.FromSeconds(5);

    private readonly TierDependencies _context;
    private readonly ILedSegments _led;
    private readonly RolloverMonitor _rollover;
    private readonly Func<bool> _leads;
    private readonly TriggeredLoop _loop;
    private readonly RepairThrottle _throttle;
    private readonly TierSweeper _sweeper;
    private readonly LocalRetention _retention;

    /// <summary>For each partition's next segment to upload, the timestamp at which this node first saw it waiting.</summary>
    private Dictionary<SegmentId, long> _due = [];
    private volatile TierOwner? _owner;
    private long? _checkedAt;

    public TierController(TierDependencies context, ILedSegments led, RolloverMonitor rollover, Func<bool> leads)
    {
        (_context, _led, _rollover, _leads) = (context, led, rollover, leads);
        _loop = new TriggeredLoop(context.Options.Interval, context.Time);
        _throttle = new RepairThrottle(context.Options.UploadBytesPerSecond, context.Time);
        Ownership = new TierOwnership(context);
        Manifests = new TierManifests(context);
        _sweeper = new TierSweeper(context, Ownership, Manifests);
        _retention = new LocalRetention(context, Ownership);
        context.Log.Meter.CreateObservableGauge(
            "walrus.tier.pending", () => Totals.PendingBytes, "By",
            "Bytes of the cluster's sealed segments that are not yet uploaded to the object store.");
        context.Log.Meter.CreateObservableGauge(
            "walrus.tier.pending.age", () => (long)Totals.PendingAge.TotalSeconds, "s",
            "Age of the oldest segment that is not yet uploaded to the object store.");
    }

    public TierOwnership Ownership { get; }

    public TierManifests Manifests { get; }

    private TierTotals Totals => TierTotals.Of(_context.View.State, _context.Time.GetUtcNow());

    /// <summary>Runs until cancelled. Unexpected exceptions are logged and rethrown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using SegmentJobs uploads = new(UploadsMax, _context.Options.RetryDelay, _context.Time)
        {
            Ended = _loop.Trigger,
            Failed = (_, defect) => _context.Log.Report(Upload, WorkResult.Failure(defect.ToString())),
        };

        // The loops are separate, so that a long cleanup of the object store delays neither uploads nor the freeing of local disk space.
        Task[] loops =
        [
            uploads.RunAsync(_loop, token => CheckAsync(uploads, token), _context.Log.Died, stop.Token),
            RepeatAsync(DropAsync, stop.Token),
            RepeatAsync(MaintainAsync, stop.Token),
        ];
        Task ended = await Task.WhenAny(loops);
        await stop.CancelAsync();
        await Task.WhenAll(loops).Quietly();
        await ended;
    }

    /// <summary>
    /// Writes a manifest if tiered records were deleted since <paramref name="before"/>, so that a rebuild cannot restore them. After a
    /// failure or a timeout, the metadata leader writes it later: deletions must work while the store is down and the disks fill up.
    /// </summary>
    public async Task SaveDeletionsAsync(ClusterMetadata before)
    {
        if (before.TierId != Guid.Empty && ManifestPolicy.LacksDeletions(before, _context.View.State))
        {
            _ = await _context.Time.WithinAsync(SaveDeletionsTimeout, token => SaveAsync(token).WaitAsync(token), CancellationToken.None);
        }

        async Task<bool> SaveAsync(CancellationToken token) =>
            await Ownership.CheckAsync(mayClaim: false, token) is { } owner && await Manifests.EnsureAsync(owner, token);
    }

    private Task RepeatAsync(Func<CancellationToken, Task<bool>> work, CancellationToken cancellationToken)
    {
        return LoopAsync().ReportingDefectsAsync(_context.Log.Died, cancellationToken);

        async Task LoopAsync()
        {
            while (true)
            {
                bool isDone = _owner is null || await work(cancellationToken);
                await Task.Delay(isDone ? _context.Options.Interval : _context.Options.RetryDelay, _context.Time, cancellationToken);
            }
        }
    }

    private async ValueTask CheckAsync(SegmentJobs uploads, CancellationToken cancellationToken)
    {
        _ = await uploads.SweepAsync();
        ClusterMetadata state = _context.View.State;
        if (state.TierId == Guid.Empty && !TierPolicy.PartitionsOf(state).Any())
        {
            _context.Log.Forget(TierOwnership.Operation);
            return;
        }

        // Having neither an owner nor an error means that no cluster has claimed the object store yet. Check again without the usual delay.
        bool isSettled = _owner is not null || _context.Log.Problems.Count > 0;
        if (_checkedAt is not { } at || _context.Time.GetElapsedTime(at) >= (isSettled ? _context.Options.RetryDelay : TimeSpan.Zero))
        {
            (_owner, _checkedAt) = (await Ownership.CheckAsync(_leads(), cancellationToken), _context.Time.GetTimestamp());
        }

        if (_owner is not null)
        {
            state = _context.View.State;
            StartUploads(state, uploads);
            SegmentAllowance allowance = new(state, _rollover.SegmentsMax);
            OpenSegmentFacts[] old =
                [.. _led.Open.Where(open => TierPolicy.ShouldRoll(state, open, _context.Now, _context.Options.Interval, allowance))];
            await _rollover.RollInPlaceAsync(old, RolloverReason.Age, cancellationToken);
        }
    }

    /// <summary>
    /// Starts this node's uploads. Each partition's oldest segment goes first, so that the partition's objects never have a gap.
    /// </summary>
    private void StartUploads(ClusterMetadata state, SegmentJobs uploads)
    {
        (Dictionary<SegmentId, long> due, long now) = ([], _context.Time.GetTimestamp());
        List<(SegmentId Id, SegmentSerial Serial)> own = [];
        foreach ((PartitionId partition, _, PartitionMetadata metadata) in TierPolicy.PartitionsOf(state))
        {
            if (PartitionTiers.Of(metadata).Pending is [var segment, ..]
                && TierPolicy.UploadRank(segment, _context.View.Own.Node, _context.View.IsLive) is { } rank)
            {
                // Each replica waits in proportion to its rank, so the next one takes over if an earlier one cannot upload. Uploading a
                // segment twice is harmless.
                SegmentId id = new(partition, segment.Number);
                if (_context.Time.GetElapsedTime(due[id] = _due.GetValueOrDefault(id, now)) >= rank * _context.Options.SlowInterval)
                {
                    own.Add((id, segment.Serial));
                }
            }
        }

        _due = due;
        SegmentId[] wanted = [.. _retention.Lost, .. own.OrderBy(static item => item.Serial).Select(static item => item.Id)];
        foreach (SegmentId id in wanted.Where(id => state.FindPartition(id.Partition)?.Find(id.Number) is not null))
        {
            _ = uploads.TryBegin(id, token => UploadAsync(state.FindTopic(id.Partition.Topic)!, id, token));
        }

        if (wanted.Length == 0)
        {
            _context.Log.Forget(Upload);
            _context.Log.Forget(UploadTimes.Operation);
        }

        if (wanted.Length == 0 && !_leads())
        {
            _context.Log.Forget(TierManifests.Operation);
        }
    }

    private async Task<bool> UploadAsync(TopicMetadata topic, SegmentId id, CancellationToken cancellationToken)
    {
        SegmentMetadata segment = topic.Find(id.Partition.Number)!.Find(id.Number)!;
        if (await Ownership.CheckAsync(mayClaim: false, cancellationToken) is not { } owner
            || !await Manifests.EnsureAsync(owner, cancellationToken)
            || await UploadTimes.ResolveAsync(_context, id, segment, cancellationToken) is not { } times)
        {
            return false;
        }

        SegmentUpload upload = new(_context, _throttle, topic, id);
        bool isDone = await _context.TryAsync(Upload, () => upload.RunAsync(times, cancellationToken));

        // Request a cleanup of the segment's earlier upload attempts. It also deletes this upload if the metadata recorded another one or
        // the segment was deleted.
        _sweeper.Request(upload.Key.SegmentPrefix);
        return isDone;
    }

    private async Task<bool> DropAsync(CancellationToken cancellationToken)
    {
        if (_leads())
        {
            return await _retention.DropAsync(cancellationToken);
        }

        _context.Log.Forget(LocalRetention.Operation);
        return true;
    }

    private async Task<bool> MaintainAsync(CancellationToken cancellationToken)
    {
        bool isDone = !_leads() || !Manifests.IsDue
            || (await Ownership.CheckAsync(mayClaim: false, cancellationToken) is { } owner
                && await Manifests.WriteAsync(owner, cancellationToken));
        return await _sweeper.SweepAsync(_leads(), cancellationToken) && isDone;
    }
}
