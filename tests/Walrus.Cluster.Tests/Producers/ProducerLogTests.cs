using Walrus.Cluster.Tests.Failover;

namespace Walrus.Cluster.Tests.Producers;

public sealed class ProducerLogTests
{
    [Fact]
    public void StoreFailed_AThousandTimes_LogsTenLines()
    {
        SealOperationTests.Lines lines = new();
        ProducerLog log = new(lines, new NodeId(1));

        for (int failure = 0; failure < 1_000; failure++)
        {
            log.StoreFailed("the checksum is wrong");
        }

        lines.Events.ShouldBe(Enumerable.Repeat(2603, 10));
    }
}
