using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster;
using Walrus.Cluster.Tests;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Node.Tests.Clustering;

public sealed class PossibleLossesTests
{
    [Fact]
    public void Describe_AfterADoubtfulSeal_NamesTheOffsetUntilTheTopicIsDeleted()
    {
        Scene scene = Of(3, level: 4);
        scene.Does(Create("orders", On(1)));
        using Meter meter = new(nameof(PossibleLossesTests));
        FailoverLog log = new(NullLogger.Instance, meter);

        log.Doubtful(new SegmentId(Partition(1), Segment(1)), new Offset(7));

        string warning = log.Losses.Describe(scene.State).ShouldHaveSingleItem();
        warning.ShouldContain("topic orders, partition 0");
        warning.ShouldContain("from offset 7");
        log.Losses.Describe(ClusterMetadata.Empty).ShouldBeEmpty();
    }
}
