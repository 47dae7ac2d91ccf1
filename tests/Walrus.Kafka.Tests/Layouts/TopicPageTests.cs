namespace Walrus.Kafka.Tests.Layouts;

public sealed class TopicPageTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(100)]
    public void Pages_FollowedByTheirCursors_HaveEachPartitionOnceInOrder(int limit)
    {
        MetadataResponse all = new([], null, 1, [Topic("b", 3), Topic("c", 2), Topic("a", 3)], 0);
        List<string> seen = [];
        PartitionCursor? cursor = null;
        do
        {
            DescribeTopicPartitionsResponse page = new DescribeTopicPartitionsRequest([], limit, cursor).PageOf(all);
            page.Topics.Sum(static topic => topic.Partitions.Count).ShouldBeInRange(1, limit);
            seen.AddRange(page.Topics.SelectMany(static topic => topic.Partitions, static (topic, one) => $"{topic.Name}{one.Partition}"));
            cursor = page.Next;
        }
        while (cursor is not null);

        seen.ShouldBe(["a0", "a1", "a2", "b0", "b1", "b2", "c0", "c1"]);
    }

    private static MetadataTopic Topic(string name, int partitions) => new(
        KafkaError.None, name, default, false,
        [.. Enumerable.Range(0, partitions).Select(n => new MetadataPartition(KafkaError.None, n, 1, 0, [], [], []))], 0);
}
