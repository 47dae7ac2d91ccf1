using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Handles DescribeLogDirs: reports the sizes of the local replicas and the free disk space.</summary>
internal sealed class DescribeLogDirsHandler(KafkaContext context) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DescribeLogDirs];

    /// <inheritdoc/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        IReadOnlyList<TopicPartitions>? asked = ((DescribeLogDirsRequest)call.Fields).Topics;
        List<TopicItems<PartitionSize>> topics = [];
        foreach (TopicMetadata topic in context.View.State.Topics.Values.Where(static topic => !topic.IsInternal))
        {
            HashSet<int>? wanted =
                asked?.Where(item => item.Topic == topic.Name.Value).SelectMany(static item => item.Partitions).ToHashSet();
            PartitionSize[] sizes = [.. topic.Partitions.Select((metadata, number) => (metadata, number))
                .Where(item =>
                    wanted?.Contains(item.number) != false
                        && item.metadata.Segments.Any(segment => segment.Replicas.Contains(context.View.Own.Node)))
                .Select(item => new PartitionSize(item.number, SizeOf(topic.PartitionId(item.number), item.metadata)))];
            if (sizes.Length > 0)
            {
                topics.Add(new TopicItems<PartitionSize>(topic.Name.Value, sizes));
            }
        }

        DiskSpace volume = DiskSpace.Of(context.Options.Directory);
        return new ValueTask<KafkaReply>(new KafkaReply(
            new DescribeLogDirsResponse(KafkaError.None, context.Options.Directory, topics, volume.TotalBytes, volume.FreeBytes)));
    }

    private long SizeOf(PartitionId partition, PartitionMetadata metadata) =>
        metadata.Segments.Where(segment => segment.Replicas.Contains(context.View.Own.Node))
            .Sum(segment => context.Data.Segments.BytesOf(new SegmentId(partition, segment.Number)));
}
