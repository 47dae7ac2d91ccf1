using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Placement;

public sealed class ZoneReportTests
{
    [Theory]
    [InlineData("abcabc", 0, "abc")]
    [InlineData("abcabc", 3, "c")]
    [InlineData("aabbcc", 0, "bc")]
    [InlineData("abcaab", 0, "bc")]
    [InlineData("ababab", 0, "b")]
    [InlineData("abcab-", 0, "")]
    [InlineData("------", 0, "")]
    public void Report_OfALayout_NamesTheZonesThatCanBeLost(string racks, int down, string expected)
    {
        Scene scene = InZones(racks);
        scene.Does(Create("logs", On(1, 2, 3)));
        ZoneReport report = ZoneReport.Of(scene.State, Nodes(1, 2, 3, 4, 5).Nodes, node => node.Value != down);
        string.Concat(report.Zones.Where(zone => zone.CanBeLost).Select(zone => zone.Rack)).ShouldBe(expected);
    }

    [Fact]
    public void Report_SegmentsInOneZone_CountsThem()
    {
        Scene scene = InZones("aaabc");
        scene.Does(Create("logs", On(1, 2, 3), On(1, 2, 4), On(1, 2, 4)));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(1, 4, 5)));
        ZoneReport report = ZoneReport.Of(scene.State, Nodes(1, 4, 5).Nodes, _ => true);
        (report.MisplacedSegments, report.Zones[0].OpenSegmentsAtRisk, report.Zones[0].SealedSegmentsAtRisk).ShouldBe((3, 2, 1));
    }

    [Theory]
    [InlineData("abca", true)]
    [InlineData("abcd", true)]
    [InlineData("abcb", false)]
    [InlineData("aabb", true)]
    [InlineData("abbb", false)]
    [InlineData("----", true)]
    public void IsKeptByMove_FromTheFirstNodeToTheLast_RejectsOnlyAWorseSpread(string racks, bool isKept) =>
        new ZoneSpread(InZones(racks).State.Nodes).IsKeptByMove(Nodes(1, 2, 3), new NodeId(1), new NodeId(4)).ShouldBe(isKept);
}
