using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using static Walrus.Cluster.Tests.Compaction.CompactedScene;

namespace Walrus.Cluster.Tests.Compaction;

/// <summary>Pending passes that no worker will complete. Node 1 leads the partition.</summary>
public sealed class LogCompactorTests : ILedSegments
{
    private const int Slot = 2;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly FakeCluster _cluster;
    private Action? _afterFirstCheck;

    public LogCompactorTests()
    {
        Scene scene = Create();
        scene.Roll(10);
        _cluster = new FakeCluster(scene);
    }

    /// <summary>Each check reads this after it has searched for pending passes.</summary>
    IReadOnlyCollection<OpenSegmentFacts> ILedSegments.Open
    {
        get
        {
            Interlocked.Exchange(ref _afterFirstCheck, null)?.Invoke();
            return [];
        }
    }

    [Fact]
    public async Task PassThatFailedOnThisNode_FirstAbortIsLost_IsAbortedByALaterCheck()
    {
        _afterFirstCheck = () => _cluster.Do(Begin(Slot, worker: 2));
        _cluster.Intercept = _ => _cluster.Proposed.Count == 1 ? new ProposalOutcome(ProposalStatus.Unknown, null) : null;

        await RunUntilAbortedAsync(node: 2);

        _cluster.Proposed.ShouldBe([new AbortCompaction(Id, Scene.Segment(Slot)), new AbortCompaction(Id, Scene.Segment(Slot))]);
    }

    [Fact]
    public async Task PassOfAnotherNode_TopicIsNoLongerCompacted_IsAbortedByTheLeader()
    {
        _cluster.Do(Begin(Slot, worker: 2));
        _afterFirstCheck = () => _cluster.Do(
            new ConfigureTopic(Id.Topic, _cluster.State.FindTopic(Id.Topic)!.ConfigurationVersion, WithPolicy("delete")));

        await RunUntilAbortedAsync(node: 1);

        _cluster.Proposed.ShouldBe([new AbortCompaction(Id, Scene.Segment(Slot))]);
    }

    ValueTask<Offset?> ILedSegments.DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("No segment is open.");

    void ILedSegments.Reopen(SegmentId segment) => throw new InvalidOperationException("No segment is open.");

    private async Task RunUntilAbortedAsync(int node)
    {
        IClusterView view = _cluster.ViewOf(node);
        CompactionOptions options = new()
        {
            Interval = TimeSpan.FromMilliseconds(5),
            BytesPerSecond = 1,
            MaxKeys = 1,
            NewSeed = static () => 0,
            SpareBytes = static () => 0,
            DoubtsClock = static () => false,
        };
        RolloverMonitor rollover = new(view, _cluster, this, options.Interval, TimeProvider.System, NullLogger<RolloverMonitor>.Instance);

        // No pass starts, so nothing reads or writes records.
        CompactionDependencies context = new(view, _cluster, Reader: null!, Replicas: null!, Peers: null!, options, TimeProvider.System);
        using LogCompactor compactor = new(context, this, rollover, NullLoggerFactory.Instance);
        using CancellationTokenSource stop = new(Timeout);
        Task running = compactor.RunAsync(stop.Token);
        while (_cluster.State is var state && state.FindPartition(Id)!.Compaction is not { Pending: null, LastSlot.Value: Slot })
        {
            await _cluster.ChangedAsync(state, stop.Token);
        }

        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }
}
