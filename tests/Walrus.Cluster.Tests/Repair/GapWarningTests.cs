using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Failover;
using Walrus.Cluster.Tests.Sealing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Repair;

public sealed class GapWarningTests
{
    private const int StillMissing = 2231;

    private readonly Scene _scene = Of(3);

    public GapWarningTests()
    {
        _scene.Does(Create("logs", On(1, 2, 3)));
        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 60, On(1, 2, 3)));
    }

    [Fact]
    public async Task Fill_WithoutAReachableReplica_Warns() => (await FailToFillAsync(incarnation: 1)).ShouldContain(StillMissing);

    [Fact]
    public async Task Fill_WhileTheNodeReplaysOldMetadata_DoesNotWarn() => (await FailToFillAsync(incarnation: 2)).ShouldBeEmpty();

    [Fact]
    public async Task Fill_OfADeletedSegment_DoesNotWarn()
    {
        _scene.Does(new TrimSegments(Partition(1), Segment(1)));

        (await FailToFillAsync(incarnation: 1)).ShouldBeEmpty();
    }

    /// <summary>Returns the events that node 3 logs.</summary>
    private async Task<List<int>> FailToFillAsync(int incarnation)
    {
        FakeCluster cluster = new(_scene);
        await using TestNodes nodes = await TestNodes.StartAsync(cluster, 3);
        cluster.SetAway(1);
        cluster.SetAway(2);
        TestNode node = nodes[3];
        node.Replicas.GapList.Add(new ReplicaGap(new SegmentId(Partition(1), Segment(1)), Offset.Zero, new Offset(60)));
        using Loggers loggers = new();
        using GapFiller filler =
            new(cluster.ViewOf(3, incarnation), node.Replicas, node.Replicas, node.Peers.Fill, TimeProvider.System, loggers);

        await RepairTests.RunUntilAsync(filler.RunAsync, () => node.Replicas.Looks > 1);

        return loggers.Lines.Events;
    }

    private sealed class Loggers : ILoggerFactory
    {
        public SealOperationTests.Lines Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => Lines;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
