using System.Collections.Immutable;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Node.Tests.Clustering;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

/// <summary>Where new topics go while nodes of a cluster of three are away.</summary>
public sealed class TopicPlacerTests
{
    private readonly ManualTime _time = new();
    private readonly View _view = new();
    private readonly TopicPlacer _placer;

    public TopicPlacerTests() => _placer = new TopicPlacer(_view, _time);

    [Fact]
    public async Task Begin_WhileTheOthersAreAwayForAMoment_WaitsForOneOfThem()
    {
        _view.Live = 1;
        Task<ImmutableArray<SegmentAssignment>?> placing = _placer.BeginAsync(1).AsTask();
        _time.Advance(ClusterTimeouts.PlacementPause);
        await _time.WaitForArmedAsync(1);
        placing.IsCompleted.ShouldBeFalse("one copy is not what the topic wants");

        _view.Live = 2;
        _time.Advance(ClusterTimeouts.PlacementPause);

        (await placing).ShouldNotBeNull()[0].Replicas.Count.ShouldBe(2);
    }

    [Fact]
    public async Task Begin_WhileTheOthersStayAway_EndsWithoutAPlaceAtTheBound()
    {
        _view.Live = 1;
        Task<ImmutableArray<SegmentAssignment>?> placing = _placer.BeginAsync(1).AsTask();
        for (TimeSpan waited = TimeSpan.Zero; waited < TopicPlacer.PlacementWaitMax; waited += ClusterTimeouts.PlacementPause)
        {
            await _time.WaitForArmedAsync(1);
            placing.IsCompleted.ShouldBeFalse($"after {waited}");
            _time.Advance(ClusterTimeouts.PlacementPause);
        }

        (await placing).ShouldBeNull();
    }

    /// <summary>Node 1's view of nodes 1 to 3, of which the first <see cref="Live"/> answer.</summary>
    private sealed class View : IClusterView
    {
        public int Live { get; set; }

        public NodeIncarnation Own => new(new NodeId(1), new Incarnation(1));

        public ClusterMetadata State { get; } = ClusterMetadata.Empty with
        {
            Nodes = ClusterMetadata.Empty.Nodes.AddRange(
                Enumerable.Range(1, 3).Select(id => KeyValuePair.Create(new NodeId(id), SomeNode.Of(id)))),
        };

        public bool IsLive(NodeId node) => node.Value <= Live;

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
