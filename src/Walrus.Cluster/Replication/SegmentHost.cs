using System.Buffers;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Replication;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Stores this node's segment replicas, each as a topic in the storage engine. Leads the segments whose leadership the metadata assigns to
/// this node, and follows the rest. Thread-safe, except for <see cref="Reconcile"/>.
/// </summary>
/// <remarks>
/// <para>Startup order: <see cref="RegisterWith"/>, create the network, <see cref="StartAsync"/>, start the network, then
/// <see cref="Reconcile"/> on each metadata change. Dispose the host before the network and the engine.</para>
/// <para>Durability follows the engine's fsync policy. If the engine fails, appends fail and this node stops acknowledging; the engine's
/// owner must react.</para>
/// </remarks>
public sealed partial class SegmentHost
    : IPartitionAppender, ISegmentReplicas, ILedSegments, IPeerMessageHandler, IPeerObserver, IAsyncDisposable
{
    private readonly CommittedCounts _counts = new();
    private readonly LogEngine _engine;
    private readonly NodeIncarnation _own;
    private readonly SegmentHostOptions _options;
    private readonly ReplicationLog _log;
    private readonly ReplicationMeter _meter;
    private readonly CancellationTokenSource _stop = new();
    private readonly TriggeredLoop _ticks;
    private Action<SegmentId>? _observers;
    private Func<NodeId, SegmentId, bool>? _isWatched;
    private Running? _running;
    private Task _ticking = Task.CompletedTask;
    private int _isDisposed;

    /// <summary>
    /// Creates a host, which is idle until <see cref="StartAsync"/>. It owns all engine topics with the prefix <c>__seg.</c>.
    /// </summary>
    public SegmentHost(LogEngine engine, NodeIncarnation own, SegmentHostOptions options)
    {
        _engine = engine;
        _own = own;
        _options = options;
        _log = new ReplicationLog(options.Logging.CreateLogger("Walrus.Cluster.Replication"));
        _ticks = new TriggeredLoop(Limits.ReplicationRestInterval, options.Time);
        NodeMeters meters = new(own.Node, options.StoreDirectory);
        _scrub = new ScrubMeter(meters, () => Damaged.Count);
        _meter = new ReplicationMeter(meters, Lags, () => _led.Count, () => Volatile.Read(ref _running)?.Copies.Count ?? 0);
    }

    /// <summary>A snapshot of the open segments that this node leads, as input for <see cref="RolloverPolicy"/>.</summary>
    public IReadOnlyCollection<OpenSegmentFacts> Open =>
        [.. _led.Select(led => led.Value.Describe(Volatile.Read(ref _known))).OfType<OpenSegmentFacts>()];

    /// <summary>The high watermarks of the partitions that this node leads.</summary>
    public IEnumerable<(PartitionId Partition, Offset End)> LedEnds => _led.Select(static led => (led.Key, led.Value.Committed));

    /// <inheritdoc cref="ActiveLeaders.Visits"/>
    internal long LeaderVisits => Volatile.Read(ref _running)?.Parts.Active.Visits ?? 0;

    /// <summary>
    /// Registers the replication handlers. Call before the network starts. Messages before <see cref="StartAsync"/> are dropped.
    /// </summary>
    public void RegisterWith(PeerServices services)
    {
        services.OnMessage(ClusterChannels.Replication, ReplicationCodec.AppendKind, this)
            .OnMessage(ClusterChannels.Replication, ReplicationCodec.AnswerKind, this)
            .Observe(this);
    }

    /// <summary>Loads the local replicas and their fences, and starts the host. Call once.</summary>
    /// <exception cref="StorageException">The store cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">The fence log is corrupt or from a newer version.</exception>
    public async Task StartAsync(PeerNetwork network, CancellationToken cancellationToken)
    {
        if (_running is not null)
        {
            throw new InvalidOperationException("The segment host was already started.");
        }

        CancellationToken stop = _stop.Token;
        HostContext parts = new(_engine, _options, _meter, _log, new PeerSenders(network, _log, stop), _ticks, Preparer)
        {
            OnMoved = segment => _observers?.Invoke(segment),

            // Below format level 2, followers do not report which segments their readers wait for, so high watermark updates are never
            // delayed.
            MayDeferWatermark = (follower, segment) =>
                Volatile.Read(ref _known).Level >= FormatLevel.Two && _isWatched?.Invoke(follower, segment) == false,
        };
        SegmentWork work = new(_options.Time, _log, stop);
        ReplicaTable copies = new(parts, work, stop);
        await copies.LoadAsync(BootMark.Of(_options.Fsync, _options.BootId), cancellationToken);
        if (_options.ReplacesStore && _engine.FindValue(SettledMark) is null)
        {
            // The previous run did not finish recording the disk replacement. Recording starts again when metadata is first applied.
            copies.MarkAllPossiblyTruncated();
        }

        _startedAt = _options.Time.GetTimestamp();
        Volatile.Write(ref _running, new Running(parts, copies, work));
        _ticking = BackgroundWork.Start(() => TickAsync(stop), CancellationToken.None);
    }

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
        _led.TryGetValue(partition, out SegmentLeader? leader)
            ? leader.AppendAsync(value)
            : new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries) =>
        _led.TryGetValue(partition, out SegmentLeader? leader)
            ? leader.AppendAsync(entries)
            : new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
        _led.TryGetValue(partition, out SegmentLeader? leader)
            ? leader.AppendAsync(append)
            : new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));

    /// <summary>Returns the number of offsets that were committed under this node's leadership, by topic.</summary>
    public IReadOnlyDictionary<TopicId, long> CountCommitted() => _counts.Snapshot();

    /// <inheritdoc/>
    public Task WhenInitialized(PartitionId partition) => _led.GetValueOrDefault(partition)?.WhenInitialized() ?? Task.CompletedTask;

    /// <summary>
    /// Prepares a rollover: rejects new appends, waits until all records are committed and returns the end offset for
    /// <see cref="CompleteSeal"/>. Returns null if this node is not the leader in <paramref name="epoch"/>. The segment stays closed until
    /// <see cref="Reopen"/>, even after cancellation.
    /// </summary>
    public async ValueTask<Offset?> DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        FindLed(segment) is { } leader && leader.Lease.Epoch == epoch ? await leader.DrainAsync(cancellationToken) : null;

    /// <summary>
    /// Accepts appends again after an attempt to close the segment was rejected. Never call this while the metadata command that fixes the
    /// segment's end offset could still commit, because later appends would be truncated.
    /// </summary>
    public void Reopen(SegmentId segment) => FindLed(segment)?.Reopen();

    /// <summary>Ends all leaderships and waits for background work. Keeps the replicas on disk. Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        foreach ((_, SegmentLeader leader) in _led)
        {
            _ = leader.EndAsync();
        }

        await _stop.CancelAsync();
        await _ticking;
        if (_running is { } running)
        {
            await running.Work.SettleAsync();
            await running.Parts.Senders.EndAsync();
        }

        _meter.Dispose();
        _scrub.Dispose();
        _stop.Dispose();
    }

    private SegmentLeader? FindLed(SegmentId segment) =>
        _led.TryGetValue(segment.Partition, out SegmentLeader? leader) && leader.Lease.Segment == segment.Number ? leader : null;

    private IEnumerable<Measurement<long>> Lags() =>
        from led in _led
        from lag in led.Value.Lags()
        group lag.Entries by lag.Node into follower
        select new Measurement<long>(follower.Max(), new KeyValuePair<string, object?>("walrus.replication.follower", follower.Key.Value));

    private async Task TickAsync(CancellationToken stop)
    {
        try
        {
            await _ticks.RunAsync(_ => Tick(), Limits.ReplicationTick, stop);
        }
        catch (OperationCanceledException)
        {
            // The host is stopping.
        }
        catch (Exception defect)
        {
            _log.LoopDied(defect);
        }
    }

    private ValueTask Tick()
    {
        HostContext parts = _running!.Parts;
        if (parts.Active.TakeReconnected(parts.Senders.IsConnected))
        {
            foreach ((_, SegmentLeader leader) in _led)
            {
                leader.ResumeFollowers();
            }
        }

        parts.Senders.SendDeferred();
        bool isSoon = parts.Active.Tick();
        ExpireRetainedReplicas(_running);
        _ticks.Interval = isSoon ? Limits.ReplicationTick : Limits.ReplicationRestInterval;
        return ValueTask.CompletedTask;
    }

    /// <summary>The components created by <see cref="StartAsync"/>.</summary>
    private sealed record Running(HostContext Parts, ReplicaTable Copies, SegmentWork Work);
}
