using Walrus.Mirroring;
using Walrus.Protocol;

namespace Walrus.Cli.Tests.Mirror;

public sealed class GroupProgressTests
{
    private const long LogStart = 3;

    private static readonly PartitionKey Key = new("jobs", 0);
    private static readonly SourceTopic Topic = new(Key.Topic, "id", [], [new SourceRange(LogStart, 20, 20)]);

    [Theory]
    [InlineData(0, new long[0], 3, new long[0])]
    [InlineData(0, new long[] { 1, 2 }, 3, new long[0])]
    [InlineData(0, new long[] { 2, 5, 7, 8 }, 5, new long[] { 7, 8 })]
    public void FindMoved_QueueThatSkippedDeletedRecords_ReportsNothing(long before, long[] doneBefore, long after, long[] doneAfter) =>
        GroupProgress.FindMoved([Queue(before, doneBefore)], [Queue(after, doneAfter)], [Topic]).ShouldBeEmpty();

    [Theory]
    [InlineData(0, 4, new long[0])]
    [InlineData(0, 3, new long[] { 7, 8 })]
    [InlineData(5, 4, new long[0])]
    [InlineData(SourceGroup.NotStarted, 3, new long[0])]
    public void FindMoved_QueueThatMovedInRetainedRecords_ReportsIt(long before, long after, long[] doneAfter) =>
        GroupProgress.FindMoved([Queue(before, [])], [Queue(after, doneAfter)], [Topic]).ShouldBe(["share group workers"]);

    [Fact]
    public void FindMoved_ConsumerGroupThatCommittedBelowTheLogStart_ReportsIt()
    {
        SourceGroup before = Queue(1, []) with { Kind = ReaderKind.ConsumerGroup };
        SourceGroup after = Queue(2, []) with { Kind = ReaderKind.ConsumerGroup };

        GroupProgress.FindMoved([before], [after], [Topic]).ShouldBe(["group workers"]);
    }

    private static SourceGroup Queue(long offset, long[] done) => new("workers", new Dictionary<PartitionKey, long> { [Key] = offset }, [])
    {
        Kind = ReaderKind.ShareGroup,
        Details = new Dictionary<PartitionKey, OffsetDetails> { [Key] = new(Done: done) },
    };
}
