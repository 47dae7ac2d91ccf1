using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Node.Tests.Commands;

public sealed class InFlightBatchesTests
{
    private static readonly PartitionId Partition = new(new TopicId(1), new PartitionNumber(0));

    private readonly InFlightBatches _open = new();

    [Fact]
    public void Add_BehindABatchThatIsNotAcknowledged_FollowsIt()
    {
        _open.Add(Partition, Stamp(0), 3).ShouldBe(BatchAttempt.First);
        _open.Add(Partition, Stamp(3), 2).ShouldBe(BatchAttempt.FollowsUnacknowledged);
        _open.Acknowledge(Partition, Stamp(0), 3);

        _open.Add(Partition, Stamp(5), 1).ShouldBe(BatchAttempt.FollowsUnacknowledged);
    }

    [Fact]
    public void Add_BehindAnAcknowledgedBatch_FollowsNone()
    {
        _open.Add(Partition, Stamp(0), 3);
        _open.Acknowledge(Partition, Stamp(0), 3);

        _open.Add(Partition, Stamp(3), 1).ShouldBe(BatchAttempt.First);
    }

    /// <summary>Else a producer whose numbers have a real gap would be told to try again for ever.</summary>
    [Fact]
    public void Add_OfABatchThatIsSentAgain_FollowsNone()
    {
        _open.Add(Partition, Stamp(0), 3);
        _open.Add(Partition, Stamp(3), 2);

        _open.Add(Partition, Stamp(3), 2).ShouldBe(BatchAttempt.First);
        _open.Add(Partition, Stamp(3), 2).ShouldBe(BatchAttempt.Retry);
    }

    [Theory]
    [InlineData(0, 7, 0, 4)]
    [InlineData(0, 8, 0, 3)]
    [InlineData(0, 7, 1, 3)]
    [InlineData(1, 7, 0, 3)]
    public void Add_OfAnotherPartitionProducerEpochOrNumber_FollowsNone(int partition, long producer, short epoch, int first)
    {
        _open.Add(Partition, Stamp(0), 3);

        _open.Add(new PartitionId(Partition.Topic, new PartitionNumber(partition)), Stamp(first, producer, epoch), 1)
            .ShouldBe(BatchAttempt.First);
    }

    [Fact]
    public void Add_AfterAGap_ReportsItForThatProducerUntilAnotherResult()
    {
        _open.Fail(Partition, Stamp(5), isGap: true);

        _open.Add(Partition, Stamp(0, producer: 8), 1).ShouldBe(BatchAttempt.First);
        _open.Acknowledge(Partition, Stamp(0, producer: 8), 1);
        _open.Add(Partition, Stamp(0, epoch: 1), 1).ShouldBe(BatchAttempt.First);
        _open.Add(Partition, Stamp(6), 1).ShouldBe(BatchAttempt.AfterGap);
        _open.Fail(Partition, Stamp(6), isGap: false);
        _open.Add(Partition, Stamp(6), 1).ShouldBe(BatchAttempt.First);
    }

    [Theory]
    [InlineData(InFlightBatches.FailedBatchesMax, true)]
    [InlineData(2 * InFlightBatches.FailedBatchesMax, false)]
    public void Add_AfterOtherFailedBatches_RecognizesARetryWithinTheLimit(int failed, bool isRecognized)
    {
        for (int producer = 1; producer <= failed; producer++)
        {
            _open.Add(Partition, Stamp(5, producer), 1);
        }

        _open.Add(Partition, Stamp(5, producer: 1), 1).ShouldBe(isRecognized ? BatchAttempt.Retry : BatchAttempt.First);
    }

    private static ProducerStamp Stamp(int first, long producer = 7, short epoch = 0) =>
        new(new ProducerId(producer), new ProducerEpoch(epoch), new SequenceNumber(first));
}
