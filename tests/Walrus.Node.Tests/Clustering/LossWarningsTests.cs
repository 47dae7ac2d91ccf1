using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Node.Tests.Clustering;

public sealed class LossWarningsTests
{
    [Fact]
    public void Of_PartitionWithALoss_NamesBothOffsetsFor30Days()
    {
        DateTimeOffset found = DateTimeOffset.UnixEpoch.AddYears(50);
        Scene scene = Of(3, level: 6);
        scene.Does(Create("orders", On(1)));
        PartitionLoss loss = new(new Offset(7), new Offset(900), EntryTimestamp.From(found));

        scene.Does(Complete(Partition(1), 1, 1, Life(1), 7, On(1)) with { Loss = loss });

        LossWarnings.Of(scene.State, found.AddDays(29)).ShouldHaveSingleItem()
            .ShouldMention("topic orders, partition 0", "from offset 7", "at offset 900");
        LossWarnings.Of(scene.State, found.AddDays(30)).ShouldBeEmpty();
    }
}
