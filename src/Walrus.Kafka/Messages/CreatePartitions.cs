namespace Walrus.Kafka;

/// <summary>
/// A topic in a CreatePartitions request. <c>Count</c> is the new total. Null assignments let the broker choose the replicas.
/// </summary>
public sealed record GrowingTopic(string Name, int Count, IReadOnlyList<IReadOnlyList<int>>? Assignments);

/// <summary>The CreatePartitions request (API key 37). <c>ValidateOnly</c> requests a dry run.</summary>
public sealed record CreatePartitionsRequest(IReadOnlyList<GrowingTopic> Topics, TimeSpan Timeout, bool ValidateOnly)
{
    /// <summary>Decodes the request body.</summary>
    public static CreatePartitionsRequest Read(ref KafkaReader from)
    {
        CreatePartitionsRequest request = new(
            from.Structs(static (ref KafkaReader at) => new GrowingTopic(
                at.Text(),
                at.Int32(),
                at.NullableStructs<IReadOnlyList<int>>(static (ref KafkaReader inner) =>
                    inner.Values(static (ref KafkaReader last) => last.Int32())))),
            TimeSpan.FromMilliseconds(Math.Max(from.Int32(), 0)),
            from.Bool());
        from.EndStruct();
        return request;
    }
}

/// <summary>The CreatePartitions result for one topic.</summary>
public sealed record TopicOutcome(string Name, KafkaError Error, string? Reason = null);

/// <summary>The CreatePartitions response.</summary>
public sealed record CreatePartitionsResponse(IReadOnlyList<TopicOutcome> Topics) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Topics, static (at, topic) =>
        {
            at.Text(topic.Name);
            at.Error(topic.Error);
            at.Text(topic.Reason);
        });
        to.EndStruct();
    }
}
