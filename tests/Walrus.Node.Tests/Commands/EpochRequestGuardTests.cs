using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Commands;

public sealed class EpochRequestGuardTests
{
    private static readonly PartitionId Partition = new(new TopicId(1), new PartitionNumber(0));

    private readonly EpochRequestGuard _questions = new();

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Refuse_OfTheSecondQuestion_IsFalse_AndTheThirdIsAFirstOne(int epoch)
    {
        _questions.Reject(Partition, epoch: 3, newest: 5).ShouldBeTrue();

        _questions.Reject(Partition, epoch, newest: 6).ShouldBeFalse();
        _questions.Reject(Partition, epoch, newest: 6).ShouldBeTrue();
    }

    /// <summary>The consumer asked its second question at another node, and has read on since.</summary>
    [Fact]
    public void Refuse_ForAnEpochThatBeganSinceTheRefusal_IsAFirstOne()
    {
        _questions.Reject(Partition, epoch: 3, newest: 5);

        _questions.Reject(Partition, epoch: 6, newest: 7).ShouldBeTrue();
        _questions.Reject(Partition, epoch: 6, newest: 7).ShouldBeFalse();
    }

    [Fact]
    public void Reject_AfterARetryForTheOpenEpoch_RejectsAtTheNextFailover()
    {
        _questions.Reject(Partition, epoch: 3, newest: 4);

        _questions.Forget(Partition);

        _questions.Reject(Partition, epoch: 4, newest: 5).ShouldBeTrue();
    }

    [Fact]
    public void Refuse_OfAnotherPartition_IsAFirstOne()
    {
        _questions.Reject(Partition, epoch: 3, newest: 5);

        _questions.Reject(new PartitionId(Partition.Topic, new PartitionNumber(1)), epoch: 3, newest: 5).ShouldBeTrue();
    }
}
