using System.Buffers;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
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
public sealed partial class SegmentHost : IPartitionAppender, ISegmentReplicas, ILedSegments, IAsyncDisposable
{
    /// <summary>Interval between follower timeout checks while responses or retries are pending.</summary>
    public static readonly TimeSpan ReplicationTick = TimeSpan.FromMilliseconds(50);

    private readonly LogEngine _engine;
    private readonly SegmentHostOptions _options;
    private readonly ReplicationLog _log;
    private readonly ReplicationMeter _meter;
    private readonly ScrubMeter _scrub;
    private readonly ReplicaCatalog _catalog;
    private readonly CopiedBatchWriter _writer;
    private readonly UnassignedReplicas _unassigned;
    private readonly SealedReplicas _sealed;
    private readonly ProducerIndexer _indexer;
    private readonly ReplicationInvariants _invariants = new();
    private readonly DiskReplacement _diskReplacement;
    private readonly ReplicaReconciler _reconciler;
    private readonly CancellationTokenSource _stop = new();
    private readonly TriggeredLoop _ticks;
    private Action<SegmentId>? _observers;
    private Func<NodeId, SegmentId, bool>? _isWatched;
    private Task _ticking = Task.CompletedTask;
    private int _isDisposed;

    /// <summary>
    /// Creates a host, which is idle until <see cref="StartAsync"/>. It owns all engine topics with the prefix <c>__seg.</c>.
    /// </summary>
    public SegmentHost(LogEngine engine, NodeIncarnation own, SegmentHostOptions options)
    {
        _engine = engine;
        _options = options;
        _log = new ReplicationLog(options.Logging.CreateLogger("Walrus.Cluster.Replication"));
        _ticks = new TriggeredLoop(CommitTimeoutTracker.ReplicationRestInterval, options.Time);
        NodeMeters meters = new(own.Node, options.StoreDirectory);
        _scrub = new ScrubMeter(meters, () => _sealed?.Damaged.Count ?? 0); // A listener can poll before the constructor returns.
        _catalog = new ReplicaCatalog(own);
        _writer = new CopiedBatchWriter(engine, options);
        _unassigned = new UnassignedReplicas(_catalog, options.Time);
        _sealed = new SealedReplicas(_catalog, _unassigned, engine, _writer, _scrub, _log);
        _indexer = new ProducerIndexer(_catalog, _sealed, engine, options, _log);
        _diskReplacement = new DiskReplacement(_catalog, engine, options);
        _reconciler = new ReplicaReconciler(_catalog, _sealed, _unassigned, _diskReplacement, _log);
        _meter = new ReplicationMeter(meters, Lags, () => _reconciler.Leaders.Count, () => _catalog.Running?.Copies.Count ?? 0);
        Handler = new ReplicationHandler(_catalog, _reconciler, engine, _meter, _log);
    }

    /// <summary>Verifies replicas, and replaces the corrupt ones of sealed segments.</summary>
    public ISealedReplicas SealedReplicas => _sealed;

    /// <summary>
    /// Completes once the replicas affected by a disk replacement are marked as possibly truncated. Until then, the node neither leads nor
    /// follows, and should not become active. If <see cref="SegmentHostOptions.ReplacesStore"/> is false, completes as soon as metadata is
    /// first applied.
    /// </summary>
    public Task Settled => _diskReplacement.Settled;

    /// <summary>A snapshot of the open segments that this node leads, as input for <see cref="RolloverPolicy"/>.</summary>
    public IReadOnlyCollection<OpenSegmentFacts> Open =>
    [
        .. _reconciler.Leaders.Select(led => led.Value.Describe(_catalog.Metadata)).OfType<OpenSegmentFacts>()
            .Select(open => open with { HasKafkaClients = KafkaPartitions.Contains(open.Partition) }),
    ];

    /// <summary>The high watermarks of the partitions that this node leads.</summary>
    public IEnumerable<(PartitionId Partition, Offset End)> LedEnds =>
        _reconciler.Leaders.Select(static led => (led.Key, led.Value.Committed));

    /// <inheritdoc cref="ActiveLeaders.Visits"/>
    internal long LeaderVisits => _catalog.Running?.Context.Active.Visits ?? 0;

    internal ReplicationHandler Handler { get; }

    internal KafkaPartitions KafkaPartitions { get; } = new();

    /// <summary>
    /// Registers the replication handlers. Call before the network starts. Messages before <see cref="StartAsync"/> are dropped.
    /// </summary>
    public void RegisterWith(PeerServices services)
    {
        services.OnMessage(ClusterChannels.Replication, ReplicationCodec.AppendKind, Handler)
            .OnMessage(ClusterChannels.Replication, ReplicationCodec.AnswerKind, Handler)
            .Observe(Handler);
    }

    /// <summary>Loads the local replicas and their fences, and starts the host. Call once.</summary>
    /// <exception cref="StorageException">The store cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">The fence log is corrupt or from a newer version.</exception>
    public async Task StartAsync(PeerNetwork network, CancellationToken cancellationToken)
    {
        if (_catalog.Running is not null)
        {
            throw new InvalidOperationException("The segment host was already started.");
        }

        CancellationToken stop = _stop.Token;
        HostContext context = new(_engine, _options, _meter, _log, new PeerSenders(network, _log, stop), _ticks, Preparer)
        {
            OnMoved = segment => _observers?.Invoke(segment),
            OnUnreadable = _sealed.MarkDamaged,
            Invariants = _invariants,
            MayDeferWatermark = (follower, segment) => _isWatched?.Invoke(follower, segment) == false,
        };
        SegmentWork work = new(_options.Time, _log, stop);
        ReplicaTable copies = new(context, work, stop);
        await copies.LoadAsync(BootMark.Of(_options.Fsync, _options.BootId), cancellationToken);
        if (_diskReplacement.IsPending)
        {
            // The previous run did not finish recording the disk replacement. Recording starts again when metadata is first applied.
            copies.MarkAllPossiblyTruncated();
        }

        _indexer.Load();
        _unassigned.Start();
        _catalog.Start(new RunningHost(context, copies, work));
        _ticking = BackgroundWork.Start(() => TickAsync(stop), CancellationToken.None);
    }

    /// <summary>
    /// Brings the local replicas in line with new cluster metadata: ends lost leaderships, creates logs in the background, closes finished
    /// segments, deletes obsolete replicas and starts new leaderships. Data is deleted only if the metadata proves it obsolete. Ignores
    /// older or empty metadata, and calls before <see cref="StartAsync"/>. Not thread-safe.
    /// </summary>
    public void Reconcile(ClusterMetadata state) => _reconciler.Reconcile(state);

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
        _reconciler.Leaders.TryGetValue(partition, out SegmentLeader? leader)
            ? leader.AppendAsync(value)
            : new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries) =>
        _reconciler.Leaders.TryGetValue(partition, out SegmentLeader? leader)
            ? leader.AppendAsync(entries)
            : new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));

    /// <inheritdoc/>
    public ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append)
    {
        if (!_reconciler.Leaders.TryGetValue(partition, out SegmentLeader? leader))
        {
            return new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));
        }

        if (append.IsFromKafka)
        {
            KafkaPartitions.Add(partition);
        }

        return leader.AppendAsync(append);
    }

    /// <summary>Returns the number of offsets that were committed under this node's leadership, by topic.</summary>
    public IReadOnlyDictionary<TopicId, long> CountCommitted() => _reconciler.CountCommitted();

    /// <inheritdoc/>
    public Task WhenInitialized(PartitionId partition) =>
        _reconciler.Leaders.GetValueOrDefault(partition)?.WhenInitialized() ?? Task.CompletedTask;

    /// <summary>
    /// Prepares a rollover: rejects new appends, waits until all records are committed and returns the end offset for
    /// <see cref="CompleteSeal"/>. Returns null if this node is not the leader in <paramref name="epoch"/>. The segment stays closed until
    /// <see cref="Reopen"/>, even after cancellation.
    /// </summary>
    public async ValueTask<Offset?> DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        _reconciler.FindLeader(segment) is { } leader && leader.Lease.Epoch == epoch ? await leader.DrainAsync(cancellationToken) : null;

    /// <summary>
    /// Accepts appends again after an attempt to close the segment was rejected. Never call this while the metadata command that fixes the
    /// segment's end offset could still commit, because later appends would be truncated.
    /// </summary>
    public void Reopen(SegmentId segment) => _reconciler.FindLeader(segment)?.Reopen();

    /// <summary>Runs until cancelled, and fails if an invariant of replication is broken. The node must then stop.</summary>
    internal Task WatchInvariantsAsync(CancellationToken cancellationToken) => _invariants.Broken.WaitAsync(cancellationToken);

    /// <summary>Ends all leaderships and waits for background work. Keeps the replicas on disk. Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        foreach ((_, SegmentLeader leader) in _reconciler.Leaders)
        {
            _ = leader.EndAsync();
        }

        await _stop.CancelAsync();
        await _ticking;
        if (_catalog.Running is { } running)
        {
            await running.Work.SettleAsync();
            await running.Context.Senders.EndAsync();
        }

        _meter.Dispose();
        _scrub.Dispose();
        _stop.Dispose();
    }

    private IEnumerable<Measurement<long>> Lags() =>
        from led in _reconciler.Leaders
        from lag in led.Value.Lags()
        group lag.Entries by lag.Node into follower
        select new Measurement<long>(follower.Max(), new KeyValuePair<string, object?>("walrus.replication.follower", follower.Key.Value));

    private async Task TickAsync(CancellationToken stop)
    {
        try
        {
            await _ticks.RunAsync(_ => Tick(), ReplicationTick, stop);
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
        HostContext context = _catalog.Running!.Context;
        if (context.Active.TakeReconnected(context.Senders.IsConnected))
        {
            foreach ((_, SegmentLeader leader) in _reconciler.Leaders)
            {
                leader.ResumeFollowers();
            }
        }

        context.Senders.SendDeferred();
        bool isSoon = context.Active.Tick();
        _unassigned.DeleteExpired(_catalog.Running);
        _ticks.Interval = isSoon ? ReplicationTick : CommitTimeoutTracker.ReplicationRestInterval;
        return ValueTask.CompletedTask;
    }
}
