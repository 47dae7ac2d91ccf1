namespace Walrus.Kafka;

/// <summary>The DeleteTopics request (API key 20). Topics are identified by name or, from version 6, by ID.</summary>
public sealed record DeleteTopicsRequest(IReadOnlyList<TopicReference> Topics, TimeSpan Timeout)
{
    /// <summary>Decodes the request body.</summary>
    public static DeleteTopicsRequest Read(ref KafkaReader from)
    {
        TopicReference[] topics = from.Version >= 6
            ? from.Structs(static (ref KafkaReader at) =>
            {
                string? name = at.NullableText();
                return new TopicReference(at.Uuid(), name);
            })
            : from.Values(static (ref KafkaReader at) => new TopicReference(Guid.Empty, at.Text()));
        DeleteTopicsRequest request = new(topics, TimeSpan.FromMilliseconds(Math.Max(from.Int32(), 0)));
        from.EndStruct();
        return request;
    }
}

/// <summary>The DeleteTopics result for one topic.</summary>
public sealed record DeletedTopic(TopicReference Topic, KafkaError Error, string? Reason = null);

/// <summary>The DeleteTopics response.</summary>
public sealed record DeleteTopicsResponse(IReadOnlyList<DeletedTopic> Topics) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Topics, static (at, topic) =>
        {
            at.Text(at.Version >= 6 ? topic.Topic.Name : topic.Topic.Name ?? "");
            if (at.Version >= 6)
            {
                at.Uuid(topic.Topic.Id);
            }

            at.Error(topic.Error);
            if (at.Version >= 5)
            {
                at.Text(topic.Reason);
            }
        });
        to.EndStruct();
    }
}
