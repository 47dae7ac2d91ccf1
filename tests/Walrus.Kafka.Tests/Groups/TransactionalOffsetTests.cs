using Walrus.Kafka.Coordination;
using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

public sealed class TransactionalOffsetTests
{
    /// <summary>A step is a producer's letter and then the offset that it sends, <c>+</c> for commit or <c>-</c> for abort.</summary>
    [Theory]
    [InlineData("a10 b20 b+ a+", 20)]
    [InlineData("a10 b20 a+ b+", 20)]
    [InlineData("a10 b20 b- a+", 10)]
    [InlineData("a10 b20 a30 a+ b+", 30)]
    [InlineData("a10 b20 b+ a30 a+", 30)]
    [InlineData("a20 b10 b+ a+", 10)]
    public void Offset_OfOverlappingTransactions_IsTheCommittedOneThatWasSentLast(string steps, long expected)
    {
        Run(steps, reloads: false).ShouldBe(expected);
        Run(steps, reloads: true).ShouldBe(expected);
    }

    private static long Run(string steps, bool reloads)
    {
        GroupTable table = new(default, Guid.NewGuid);
        foreach (string step in steps.Split(' '))
        {
            table.Apply(
                long.TryParse(step[1..], provider: null, out long offset)
                    ? new PositionsStaged("g", step[0], 1, [new(new PositionKey(TopicId.First, 0), new GroupPosition(offset, -1, ""))])
                    : new TransactionEnded("g", step[0], 1, IsCommit: step[1] == '+'),
                default);
            if (reloads)
            {
                ICoordinatorRecord[] snapshot = [.. ((ICoordinatorTable)table).Snapshot()];
                table = new GroupTable(default, Guid.NewGuid);
                Array.ForEach(snapshot, record => table.TryApply(record.Encode(), default).ShouldBeTrue());
            }
        }

        return table.Records().OfType<PositionsStored>().Single().Positions.Single().Value.Offset;
    }
}
