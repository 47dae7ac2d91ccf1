using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;
using Pump = Walrus.Cluster.Tests.Routing.Fakes.Pump;

namespace Walrus.Cluster.Tests.Rollover;

/// <summary>
/// What becomes of a segment whose rollover does not come to its end: it opens again only when no proposal of its end can be applied any
/// more.
/// </summary>
public sealed class RolloverMonitorTests
{
    private const int ProposalsPendingMax = 65_536;

    private static readonly TimeSpan MonitorIntervalDefault = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Look_AFullSegment_IsDrainedAndSealedAtItsExactEnd()
    {
        Setting setting = new();

        await setting.Monitor.LookAsync(CancellationToken.None);

        SegmentMetadata first = setting.Partition.First;
        first.SealedEnd.ShouldBe(new Offset(10));
        setting.Led.Reopened.ShouldBe(0);
    }

    [Fact]
    public async Task Look_ASegmentThatCannotBeDrained_OpensAgainAtTheBound()
    {
        Setting setting = new();
        setting.Led.Committed = new TaskCompletionSource();

        Task look = setting.Monitor.LookAsync(CancellationToken.None);
        await setting.Time.WaitForArmedAsync(1).WaitAsync(Patience);
        setting.Time.Advance(RolloverMonitor.DrainMax - TimeSpan.FromTicks(1));
        setting.Led.Reopened.ShouldBe(0);
        setting.Time.Advance(TimeSpan.FromTicks(1));

        await look.WaitAsync(Patience);
        setting.Led.Reopened.ShouldBe(1);
        setting.Partition.Last.Number.Value.ShouldBe(1);
    }

    /// <summary>
    /// The look gives up and lets writers in again. What they append must not lie beyond the end at which the stopping node hands the
    /// segment over.
    /// </summary>
    [Fact]
    public void HandOver_OfASegmentThatALookCannotDrain_CutsNothingThatIsAppendedWhenItOpensAgain()
    {
        Setting setting = new(nodes: 3);
        Pump.Run(setting.Time, async () =>
        {
            setting.Led.Committed = new TaskCompletionSource();
            Task look = setting.Monitor.LookAsync(CancellationToken.None);
            await setting.Led.Draining.Task; // On a thread of the pool, for which the clock does not wait.
            await Task.Delay(RolloverMonitor.DrainMax / 2, setting.Time);
            Task stop = setting.Monitor.HandOverAsync(CancellationToken.None);

            await look;
            setting.Led.Reopened.ShouldBe(1);
            setting.Led.Committed.SetResult();
            await stop;

            setting.Partition.First.SealedEnd.ShouldBe(setting.Led.End);
        });
    }

    /// <summary>Who has not heard yet that the disk is full gives it segments, and their writers wait.</summary>
    [Fact]
    public async Task Run_WithAFullDisk_HandsOnSoonWhatTheNodeIsGivenMeanwhile()
    {
        Setting setting = new(nodes: 3, MonitorIntervalDefault) { Full = Life(1).Node };
        using CancellationTokenSource stop = new();
        setting.Led.HasSegment = false;
        Task running = setting.Monitor.RunAsync(stop.Token);
        await Wait.UntilAsync(() => setting.Time.IsArmedFor(RolloverMonitor.FullDiskLookInterval)); // It has looked.
        setting.Led.HasSegment = true;

        setting.Time.Advance(RolloverMonitor.FullDiskLookInterval);
        await Wait.UntilAsync(() => setting.Partition.First.IsSealed);
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task Look_AProposalOfWhichNobodyKnows_IsRepeatedAndTheSegmentStaysClosedMeanwhile()
    {
        Setting setting = new();
        setting.Proposer.Unknown = 3;

        Task look = setting.Monitor.LookAsync(CancellationToken.None);
        while (!look.IsCompleted)
        {
            setting.Led.Reopened.ShouldBe(0);
            setting.Time.Advance(RolloverMonitor.RetryPause);
            await Task.Yield();
        }

        await look;
        setting.Proposer.Proposals.ShouldBe(4);
        setting.Partition.First.SealedEnd.ShouldBe(new Offset(10));
        setting.Led.Reopened.ShouldBe(0);
    }

    /// <summary>
    /// A look waits for all rollovers: one without an end kept a node from rolling anything over, and from being removed (seed 33,735 of
    /// the simulated cluster).
    /// </summary>
    [Theory]
    [InlineData(MetadataError.SegmentTrimmed)]
    [InlineData(MetadataError.UnknownTopic)]
    [InlineData(MetadataError.WrongEpoch)]
    internal async Task Look_AProposalOfWhichNobodyKnowsAndThenTheSegmentIsGoneOrAnothers_Ends(MetadataError refusal)
    {
        Setting setting = new();
        setting.Proposer.Unknown = 1;
        setting.Proposer.Answer = MetadataResult.Reject(refusal);

        Task look = setting.Monitor.LookAsync(CancellationToken.None);
        while (!look.IsCompleted)
        {
            setting.Proposer.Proposals.ShouldBeLessThanOrEqualTo(2);
            setting.Time.Advance(RolloverMonitor.RetryPause);
            await Task.Yield();
        }

        await look;
        setting.Proposer.Proposals.ShouldBe(2);
    }

    [Fact]
    public async Task Look_ARefusalThatHasNothingToDoWithThePlace_OpensTheSegmentAgain()
    {
        Setting setting = new();
        setting.Proposer.Answer = MetadataResult.Reject(MetadataError.TooManySegments);

        await setting.Monitor.LookAsync(CancellationToken.None);

        setting.Led.Reopened.ShouldBe(1);
    }

    [Theory]
    [InlineData(true, true, 11, false)]
    [InlineData(true, true, 12, true)]
    [InlineData(true, false, 0, true)]
    [InlineData(false, true, 0, true)]
    public async Task LookAsync_UnbalancedLeaders_WaitsUntilKafkaClientsCanReachARestartedNode(
        bool isKafka, bool restarts, int seconds, bool balances)
    {
        FakeCluster cluster = new(Scene.Of(2));
        cluster.Do(Create("logs", [.. Enumerable.Repeat(On(1, 2), 8)])).IsSuccess.ShouldBeTrue();
        StubLed led = new() { HasSegment = false };
        ManualTime time = new();
        RolloverMonitor monitor =
            new(cluster.ViewOf(1), new StubProposer(cluster), led, TimeSpan.FromSeconds(1), time, NullLogger<RolloverMonitor>.Instance);
        await monitor.LookAsync(CancellationToken.None);
        if (restarts)
        {
            cluster.Do(Register(2, incarnation: 2)).IsSuccess.ShouldBeTrue();
        }

        led.Others = [.. Enumerable.Range(0, 8).Select(number =>
            new OpenSegmentFacts(Partition(1, number), Segment(1), Epoch(1), 10, 100) { HasKafkaClients = isKafka && number == 0 })];
        await monitor.LookAsync(CancellationToken.None);
        time.Advance(TimeSpan.FromSeconds(seconds));
        await monitor.LookAsync(CancellationToken.None);

        cluster.State.Partitions().Any(static item => item.Partition.Last.Leader.Node == new NodeId(2)).ShouldBe(balances);
    }

    [Fact]
    public void Limits_OfRollovers_FitIntoWhatTheMetadataTakes() =>
        RolloverMonitor.RolloversAtOnceMax.ShouldBeLessThan(ProposalsPendingMax / 10);

    private sealed class Setting
    {
        private readonly FakeCluster _cluster;

        public Setting(int nodes = 2, TimeSpan? interval = null)
        {
            _cluster = new FakeCluster(Scene.Of(nodes));
            _cluster.Do(Create("logs", On(1, 2)) with { Configuration = new TopicConfiguration { SegmentEntriesMax = 10 } })
                .IsSuccess.ShouldBeTrue();
            Proposer = new StubProposer(_cluster);
            Monitor = new RolloverMonitor(
                _cluster.ViewOf(1), Proposer, Led, interval ?? TimeSpan.FromSeconds(1), Time, NullLogger<RolloverMonitor>.Instance);
        }

        public ManualTime Time { get; } = new();

        public StubLed Led { get; } = new();

        public StubProposer Proposer { get; }

        public RolloverMonitor Monitor { get; }

        public NodeId Full
        {
            init => _cluster.Full = value;
        }

        public PartitionMetadata Partition => _cluster.State.FindPartition(Scene.Partition(1))!;
    }

    private sealed class StubLed : ILedSegments
    {
        /// <summary>When what is in the segment is acknowledged; null for at once.</summary>
        public TaskCompletionSource? Committed { get; set; }

        public int Reopened { get; private set; }

        public Offset End { get; private set; } = new(10);

        public bool HasSegment { get; set; } = true;

        /// <summary>The open segments while <see cref="HasSegment"/> is false.</summary>
        public OpenSegmentFacts[] Others { get; set; } = [];

        /// <summary>Set once somebody waits for what is in the segment.</summary>
        public TaskCompletionSource Draining { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IReadOnlyCollection<OpenSegmentFacts> Open =>
            HasSegment ? [new OpenSegmentFacts(Partition(1), Segment(1), Epoch(1), 10, 100)] : Others;

        public async ValueTask<Offset?> DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken)
        {
            Offset end = End;
            _ = Draining.TrySetResult();
            await (Committed?.Task ?? Task.CompletedTask).WaitAsync(cancellationToken);
            return end;
        }

        /// <summary>Writers have waited for it.</summary>
        public void Reopen(SegmentId segment)
        {
            Reopened++;
            End += 5;
        }
    }

    private sealed class StubProposer(FakeCluster cluster) : IMetadataProposer
    {
        public int Unknown { get; set; }

        public int Proposals { get; private set; }

        public MetadataResult? Answer { get; set; }

        public ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken) => new(
            ++Proposals <= Unknown
                ? new ProposalOutcome(ProposalStatus.Unknown, null)
                : new ProposalOutcome(ProposalStatus.Applied, Answer ?? cluster.Do(command)));
    }
}
