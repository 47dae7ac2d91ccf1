using Walrus.Kafka.Coordination;
using Walrus.Kafka.Transactions;

namespace Walrus.Kafka.Tests.Transactions;

public sealed class AwaitedOffsetsTests
{
    [Fact]
    public void AwaitsOffsets_AfterAGroupIsAdded_IsTrueUntilItsOffsetsAreVerified()
    {
        TransactionTable table = new(static () => 0);
        TransactionCall call = new(TimeSpan.Zero, new CoordinatorEffects(), Guid.NewGuid(), 1);
        ProducerIdentity producer = table.Initialize("till", TimeSpan.FromMinutes(1), ProducerIdentity.None, call).Producer;
        (Participant group, Participant partition) = (Participant.OfGroup("billing"), new Participant(new TopicId(1), 0));
        table.AwaitsOffsets("till").ShouldBeNull();

        table.Add("till", producer, [group], call);
        table.Add("till", producer, [partition], call);
        table.Verify("till", producer, partition, call);
        table.AwaitsOffsets("till").ShouldBe(true);

        table.Verify("till", producer, group, call);
        table.AwaitsOffsets("till").ShouldBe(false);
    }
}
