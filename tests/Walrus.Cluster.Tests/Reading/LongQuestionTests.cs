using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Reading;

/// <summary>Questions that stay open until a leader has more.</summary>
public sealed class LongQuestionTests
{
    /// <summary>
    /// The clock stands still, so only giving it up can end it. A node whose consumers waited took up to five seconds longer to stop, and
    /// refused everybody meanwhile.
    /// </summary>
    [Fact]
    public async Task LongQuestion_OfANodeThatStops_DoesNotHoldItsLinksUp()
    {
        Scene scene = Of(2);
        scene.Does(Create("logs", On(1, 2)));
        await using TestNodes nodes = await TestNodes.StartAsync(new FakeCluster(scene), 2, new ManualTime());
        SegmentId logs = new(Partition(1), Segment(1));
        nodes[1].Replicas.Make(logs, Offset.Zero, new Offset(5));
        ISegmentPeers peers = nodes[2].Peers;
        Task<ReplicaReadHeader?> question =
            peers.WaitAsync(
                new NodeId(1), new WaitRequest(logs, new Offset(5), ClusterTimeouts.SegmentWaitMax), CancellationToken.None).AsTask();

        nodes[2].Peers.StopWaiting();

        await nodes[2].Network.StopAsync(CancellationToken.None).Soon();
        (await question.Soon()).ShouldBeNull();
    }
}
