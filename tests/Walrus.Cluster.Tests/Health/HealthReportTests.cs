using Walrus.Storage;

namespace Walrus.Cluster.Tests.Health;

public sealed class HealthReportTests
{
    private static readonly HealthReport Report = new(
        Scene.Life(2, 7), 9, NodeCondition.DiskSlow, new(TimeSpan.FromSeconds(2), new DiskSpace(100, 40)), [new NodeId(1), new NodeId(3)]);

    [Fact]
    public void Encode_AReport_HasTheDocumentedLayout() => Convert.ToHexString(Report.Encode().Span).ShouldBe("0102070903D00F642800020103");

    [Fact]
    public void TryDecode_MutatedReports_RejectsThemOrKeepsEveryByte()
    {
        System.Random random = new(1);
        int decoded = 0;
        for (int round = 0; round < 5_000; round++)
        {
            byte[] bytes = Report.Encode().ToArray();
            Array.Resize(ref bytes, bytes.Length + random.Next(-2, 2));
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            if (HealthReport.TryDecode(bytes) is { } report)
            {
                report.Encode().ToArray().ShouldBe(bytes);
                decoded++;
            }
        }

        decoded.ShouldBeInRange(100, 2_000);
    }

    [Theory]
    [InlineData(7, 10, true)]
    [InlineData(7, 9, false)]
    [InlineData(8, 1, true)]
    [InlineData(6, 99, false)]
    public void IsNewerThan_AnotherReport_ComparesTheIncarnationFirst(int incarnation, long sequence, bool expected) =>
        (Report with { From = Scene.Life(2, incarnation), Sequence = sequence }).IsNewerThan(Report).ShouldBe(expected);
}
