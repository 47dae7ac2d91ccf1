namespace Walrus.Kafka;

/// <summary>The DescribeLogDirs request (API key 35). A null topic list requests all topics.</summary>
public sealed record DescribeLogDirsRequest(IReadOnlyList<TopicPartitions>? Topics)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeLogDirsRequest Read(ref KafkaReader from)
    {
        DescribeLogDirsRequest request = new(from.NullableStructs(TopicPartitions.Read));
        from.EndStruct();
        return request;
    }
}

/// <summary>The size of a partition's replicas on this node, in bytes.</summary>
public readonly record struct PartitionSize(int Partition, long Bytes);

/// <summary>The DescribeLogDirs response. A node has one log directory. The volume sizes are -1 if unknown.</summary>
public sealed record DescribeLogDirsResponse(
    KafkaError Error, string Path, IReadOnlyList<TopicItems<PartitionSize>> Topics, long TotalBytes, long UsableBytes) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        if (to.Version >= 3)
        {
            to.Error(KafkaError.None);
        }

        to.Structs([this], static (at, directory) =>
        {
            at.Error(directory.Error);
            at.Text(directory.Path);
            at.Topics(directory.Topics, static (inner, size) =>
            {
                inner.Int32(size.Partition);
                inner.Int64(size.Bytes);
                inner.Int64(0);
                inner.Bool(false);
            });
            if (at.Version >= 4)
            {
                at.Int64(directory.TotalBytes);
                at.Int64(directory.UsableBytes);
            }
        });
        to.EndStruct();
    }
}
