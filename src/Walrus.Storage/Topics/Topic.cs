namespace Walrus.Storage;

/// <summary>A named stream of one or more partitions.</summary>
public sealed class Topic
{
    private bool _isDurable;
    private RetentionPolicy _retention = RetentionPolicy.Keep;

    internal Topic(TopicName name, IReadOnlyList<PartitionLog> partitions)
    {
        Name = name;
        Partitions = partitions;
    }

    /// <summary>The topic name.</summary>
    public TopicName Name { get; }

    /// <summary>True once the topic's creation record is flushed.</summary>
    internal bool IsDurable
    {
        get => Volatile.Read(ref _isDurable);
        set => Volatile.Write(ref _isDurable, value);
    }

    /// <summary>The total entry count and size of all partitions.</summary>
    public LogStatistics Statistics => Partitions.Aggregate(default(LogStatistics), static (sum, partition) => sum + partition.Statistics);

    /// <summary>The partitions in order. The list is fixed and never empty.</summary>
    public IReadOnlyList<PartitionLog> Partitions { get; }

    /// <summary>The retention policy. Change it with <see cref="LogEngine.SetRetentionAsync"/>.</summary>
    public RetentionPolicy Retention
    {
        get => Volatile.Read(ref _retention);
        internal set => Volatile.Write(ref _retention, value);
    }
}
