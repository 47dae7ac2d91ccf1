using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Repair;

public sealed class OriginalAgesTests
{
    private static readonly SegmentId First = new(Partition(1), Segment(1));

    /// <summary>
    /// Node 1 makes a copy from node 2. The minutes are the ages at nodes 2 and 3; -1 stands for a node that is away, and for a copy whose
    /// entries are new.
    /// </summary>
    [Theory]
    [InlineData("the source's clock has jumped", new[] { 1, 2, 3 }, 65, 5, 5)]
    [InlineData("the other one's clock has jumped", new[] { 1, 2, 3 }, 5, 65, 5)]
    [InlineData("only the source answers", new[] { 1, 2, 3 }, 65, -1, -1)]
    [InlineData("the source is the only other replica", new[] { 2, 1 }, 65, -1, -1)]
    [InlineData("the only copy moves", new[] { 2 }, 65, -1, 65)]
    public async Task Fill_OfASealedSegment_NeverLetsOneClockCountTwice(string what, int[] replicas, int second, int third, int minutes)
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", On(replicas)));
        scene.Does(Complete(First.Partition, 1, 1, Life(replicas[0]), 10, On(2)));
        FakeCluster cluster = new(scene);
        await using TestNodes nodes = await TestNodes.StartAsync(cluster, 3);
        foreach ((int node, int age) in new[] { (2, second), (3, third) })
        {
            FakeReplicas.Copy copy = nodes[node].Replicas.Make(First, Offset.Zero);
            copy.Append(new Offset(10), bytes: 10);
            copy.Committed = copy.Log.End;
            copy.Ages = [Minutes(0, age)];
            cluster.SetAway(node, isAway: age < 0);
        }

        IReadOnlyList<StoredAge>? taken = null;
        CopyResponse answer = await nodes[1].Peers.Fill.RunAsync(
            First,
            new NodeId(2),
            (Offset.Zero, new Offset(10)),
            (segment, end, batches, stop) =>
            {
                taken = batches.Ages;
                return nodes[1].Replicas.FillAsync(segment, end, batches, stop);
            },
            TimeSpan.FromMinutes(1),
            CancellationToken.None);

        answer.Progress.ShouldBe(CopyProgress.Whole);
        taken.ShouldBe(minutes < 0 ? null : [Minutes(0, minutes)], what);
    }

    [Fact]
    public void Younger_OfAgesThatChangeAtOtherOffsets_IsTheLesserAtEachOffset() =>
        OriginalAges.Younger([Minutes(0, 90), Minutes(20, 10)], [Minutes(5, 60), Minutes(10, 30), Minutes(30, 5)])
            .ShouldBe([Minutes(0, 60), Minutes(5, 60), Minutes(10, 30), Minutes(20, 10), Minutes(30, 5)]);

    private static StoredAge Minutes(long from, int minutes) => new(new Offset(from), TimeSpan.FromMinutes(minutes));
}
