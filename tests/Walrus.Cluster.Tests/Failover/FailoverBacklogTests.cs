using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Failover;

public sealed class FailoverBacklogTests
{
    private static readonly UnreachableNode[] FirstFailed = [new(new NodeId(1), HasFailed: true, IsOverdue: false)];

    private readonly Scene _scene = Of(3);
    private readonly FailoverBacklog _backlog = new();

    public FailoverBacklogTests()
    {
        _scene.Does(Create("a", [.. Enumerable.Repeat(On(2, 1, 3), 1_000)]));
        _scene.Does(Create("b", On(1, 2, 3), On(1, 2, 3)));
    }

    [Fact]
    public void Update_AfterOneSeal_ChecksOnePartition()
    {
        _backlog.Update(_scene.State, FirstFailed).ShouldBe(1_002);
        _scene.Does(new BeginSeal(Partition(2), Segment(1), Epoch(1), Life(2)));
        _scene.Does(Complete(Partition(2), 1, 2, Life(2), 0, On(2, 3)));
        _backlog.Update(_scene.State, FirstFailed).ShouldBe(1);
        _backlog.Segments.Select(segment => segment.Partition).ShouldBe([Partition(2, 1)]);
    }

    [Fact]
    public void Update_AfterTheLeaderReconnects_DropsItsSegments()
    {
        _ = _backlog.Update(_scene.State, FirstFailed);
        _ = _backlog.Update(_scene.State, []);
        _backlog.Segments.ShouldBeEmpty();
    }

    [Fact]
    public void Update_AfterALeaderRestarts_AddsItsSegments()
    {
        _ = _backlog.Update(_scene.State, []);
        _scene.Does(Register(1, incarnation: 2));
        _ = _backlog.Update(_scene.State, []);
        _backlog.Segments.Select(segment => segment.Partition).ShouldBe([Partition(2), Partition(2, 1)]);
    }

    [Fact]
    public void Update_AfterATopicIsDeleted_DropsItsSegments()
    {
        _ = _backlog.Update(_scene.State, FirstFailed);
        _scene.Does(new DeleteTopic(new TopicId(2)));
        _backlog.Update(_scene.State, FirstFailed).ShouldBe(2);
        _backlog.Segments.ShouldBeEmpty();
    }
}
