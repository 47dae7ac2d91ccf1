using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Node.Tests.Clustering;

public sealed class ReadinessPolicyTests
{
    private static readonly TimeSpan Grace = ReadinessPolicy.GracePeriod;
    private static readonly Dictionary<NodeId, NodeBacklog?> NotQueried = [];

    private readonly ReadinessPolicy _policy = new(new NodeId(2));

    [Fact]
    public void IsReady_AfterAStart_WaitsForWhatIsMissingOnceTheNodeIsActive()
    {
        _policy.IsReady(Missing() with { Obstacle = "is joining the cluster" }, NotQueried, TimeSpan.Zero).ShouldBeFalse();
        _policy.IsReady(Missing(1, 2), NotQueried, TimeSpan.Zero).ShouldBeFalse();
        _policy.IsReady(Missing(2, 3), NotQueried, TimeSpan.Zero).ShouldBeFalse();
        _policy.IsReady(Missing(3), NotQueried, TimeSpan.Zero).ShouldBeTrue();
    }

    [Fact]
    public void IsReady_WithABriefGapAtEveryRollover_StaysReady()
    {
        _policy.IsReady(Missing(), NotQueried, TimeSpan.Zero).ShouldBeTrue();

        for (int segment = 1; segment < 10; segment++)
        {
            _policy.IsReady(Missing(segment), NotQueried, segment * Grace).ShouldBeTrue();
        }
    }

    [Fact]
    public void IsReady_WithAGapThatOutlastsTheGracePeriod_FailsUntilItIsFilled()
    {
        _policy.IsReady(Missing(), NotQueried, TimeSpan.Zero).ShouldBeTrue();
        _policy.IsReady(Missing(1), NotQueried, TimeSpan.Zero).ShouldBeTrue();
        _policy.IsReady(Missing(1), NotQueried, Grace).ShouldBeFalse();
        _policy.IsReady(Missing(), NotQueried, Grace).ShouldBeTrue();
    }

    [Fact]
    public void IsReady_WithANewGapInASegmentWithOneCopy_FailsAtOnce()
    {
        NodeBacklog backlog = Missing(1);
        _policy.IsReady(Missing(), NotQueried, TimeSpan.Zero).ShouldBeTrue();

        _policy.IsReady(backlog with { SingleCopies = backlog.Segments }, NotQueried, TimeSpan.Zero).ShouldBeFalse();
    }

    [Fact]
    public void IsReady_WhenEveryOtherNodeIsDownOrLastinglyBehind_PassesOnTheLowestId()
    {
        Dictionary<NodeId, NodeBacklog?> others = Others((1, null), (3, Missing(2)));

        _policy.IsReady(Missing(1), others, TimeSpan.Zero).ShouldBeFalse();
        _policy.IsReady(Missing(1), others, Grace).ShouldBeTrue();
    }

    [Fact]
    public void IsReady_WhenAnotherNodeCanKeepTheServiceOrTooFewBlockEvictions_Fails()
    {
        Dictionary<NodeId, NodeBacklog?>[] cases =
        [
            Others((1, Missing(2)), (3, Missing(2))),
            Others((1, null), (3, Missing())),
            Others((1, null), (3, Missing() with { Obstacle = "has not reported its replicas yet" })),
            Others((3, Missing(2))),
        ];

        foreach (Dictionary<NodeId, NodeBacklog?> others in cases)
        {
            ReadinessPolicy policy = new(new NodeId(2));
            policy.IsReady(Missing(1), others, TimeSpan.Zero).ShouldBeFalse();
            policy.IsReady(Missing(1), others, Grace).ShouldBeFalse();
        }
    }

    private static NodeBacklog Missing(params int[] segments) =>
        new(null, segments.Select(static number => new SegmentId(Partition(1), Segment(number))).ToHashSet());

    private static Dictionary<NodeId, NodeBacklog?> Others(params (int Node, NodeBacklog? Backlog)[] others) =>
        others.ToDictionary(static other => new NodeId(other.Node), static other => other.Backlog);
}
