namespace Walrus.Kafka;

/// <summary>OffsetDelete (47).</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Topics">The partitions whose positions go.</param>
public sealed record OffsetDeleteRequest(string Group, IReadOnlyList<TopicItems<int>> Topics) : IKafkaRequest
{
    /// <summary>Reads the fields.</summary>
    public static OffsetDeleteRequest Read(ref KafkaReader from)
    {
        OffsetDeleteRequest request = new(from.Text(), TopicItems<int>.ReadAll(ref from, static (ref KafkaReader at) => at.Int32()));
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Text(Group);
        to.Topics(Topics, static (at, partition) => at.Int32(partition));
        to.EndStruct();
    }
}

/// <summary>The answer to OffsetDelete.</summary>
/// <param name="Error">For the whole group.</param>
/// <param name="Topics">What became of each position.</param>
public sealed record OffsetDeleteAnswer(KafkaError Error, IReadOnlyList<TopicItems<PartitionError>> Topics) : IKafkaAnswer
{
    /// <summary>Reads the fields, as a client does.</summary>
    public static OffsetDeleteAnswer Read(ref KafkaReader from)
    {
        KafkaError error = (KafkaError)from.Int16();
        _ = from.Int32();
        OffsetDeleteAnswer response = new(error, TopicItems<PartitionError>.ReadAll(
            ref from, static (ref KafkaReader at) => new PartitionError(at.Int32(), (KafkaError)at.Int16())));
        from.EndStruct();
        return response;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Int32(0);
        to.Errors(Topics);
        to.EndStruct();
    }
}
