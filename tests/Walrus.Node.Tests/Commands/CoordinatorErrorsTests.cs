using Walrus.Broker.Frontends.Kafka.Relaying;
using Walrus.Kafka;

namespace Walrus.Node.Tests.Commands;

public sealed class CoordinatorErrorsTests
{
    [Theory]
    [InlineData(false, KafkaError.CoordinatorLoading)]
    [InlineData(true, KafkaError.UnstableOffsetCommit)]
    public void OffsetFetch_WithoutACoordinator_FailsTheGroupAndEachPartition(bool requiresStable, KafkaError error)
    {
        OffsetFetchRequest request = new([new("billing", [new("orders", [0, 1])])]) { RequiresStable = requiresStable };

        GroupPositions group = CoordinatorErrors.Reject(request, KafkaError.NotCoordinator)
            .ShouldBeOfType<OffsetFetchResponse>().Groups.ShouldHaveSingleItem();

        group.Error.ShouldBe(KafkaError.CoordinatorLoading);
        group.Topics.ShouldHaveSingleItem().Partitions.Select(static one => (one.Partition, one.Error, one.Offset))
            .ShouldBe([(0, error, -1), (1, error, -1)]);
    }
}
