using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

/// <summary>Segments that never held anything and go on when their only node has started again.</summary>
public sealed class ContinuedSegmentTests
{
    private readonly Scene _scene = Scene.Of(3, level: 1);

    private static ContinueSegment Proposal => new(Partition(1), Segment(1), Epoch(2), Life(2), Life(1, 2));

    [Fact]
    public void Continue_ByTheCoordinator_OpensTheSegmentForTheNextLife()
    {
        Begin(On(1));
        IReadOnlyList<MetadataEvent> events = _scene.Does(Proposal);
        SegmentMetadata open = _scene.Chain(1).Segments.ShouldHaveSingleItem();
        (open.Number, open.Status, open.Epoch, open.Leader, open.LeaderEpoch)
            .ShouldBe((Segment(1), SegmentStatus.Open, Epoch(3), Life(1, 2), new LeaderEpoch(2)));
        events.ShouldBe([new SegmentOpened(Partition(1), open)]);
        _scene.IsAlreadyApplied(Proposal);
        _scene.Refuses(Complete(Partition(1), 1, 2, Life(2), 0, On(2)), MetadataError.WrongEpoch);
        _scene.Does(Complete(Partition(1), 1, 3, Life(1, 2), 7, new SegmentAssignment(Life(1, 2), Nodes(1))));
        _scene.Chain(1).Last.Number.ShouldBe(Segment(2));
    }

    [Fact]
    public void Continue_ByAnybodyElseOrWithAnotherLeader_IsRefused()
    {
        Begin(On(1));
        _scene.Refuses(Proposal with { Coordinator = Life(3) }, MetadataError.NotTheCoordinator);
        _scene.Refuses(Proposal with { Epoch = Epoch(1) }, MetadataError.WrongEpoch);
        _scene.Refuses(Proposal with { Leader = Life(1) }, MetadataError.InvalidValue);
        _scene.Refuses(Proposal with { Leader = Life(2) }, MetadataError.InvalidValue);
        _scene.Refuses(Proposal with { Leader = Life(1, 3) }, MetadataError.StaleIncarnation);
    }

    /// <summary>
    /// Another replica may hold what was acknowledged, and producers may have been promised that it is known what they wrote.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Continue_OfWhatMayHaveHadEntries_IsRefused(bool isSequenced)
    {
        _scene.Does(Create("logs", isSequenced ? On(1) : On(1, 2)));
        if (isSequenced)
        {
            _scene.Does(new MarkSequenced(Partition(1), Segment(1), Epoch(1), Life(1)));
        }

        _scene.Does(Register(1, incarnation: 2));
        _scene.Does(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(2)));
        _scene.Refuses(Proposal, MetadataError.InvalidValue);
    }

    [Fact]
    public void Continue_OfASealedSegment_IsRefused()
    {
        Begin(On(1));
        _scene.Does(Complete(Partition(1), 1, 2, Life(2), 0, On(2)));
        _scene.Refuses(Proposal, MetadataError.SegmentSealed);
    }

    private void Begin(SegmentAssignment on)
    {
        _scene.Does(Create("logs", on));
        _scene.Does(Register(1, incarnation: 2));
        _scene.Does(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(2)));
    }
}
