namespace Walrus.Kafka;

/// <summary>The DeleteGroups request (API key 42).</summary>
public sealed record DeleteGroupsRequest(IReadOnlyList<string> Groups) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static DeleteGroupsRequest Read(ref KafkaReader from)
    {
        DeleteGroupsRequest request = new(from.Values(static (ref KafkaReader at) => at.Text()));
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Values(Groups, static (at, group) => at.Text(group));
        to.EndStruct();
    }
}

/// <summary>The DeleteGroups result for one group.</summary>
public readonly record struct DeletedGroup(string Group, KafkaError Error);

/// <summary>The DeleteGroups response.</summary>
public sealed record DeleteGroupsResponse(IReadOnlyList<DeletedGroup> Groups) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static DeleteGroupsResponse Read(ref KafkaReader from)
    {
        _ = from.Int32();
        DeleteGroupsResponse answer = new(from.Structs(static (ref KafkaReader at) => new DeletedGroup(at.Text(), (KafkaError)at.Int16())));
        from.EndStruct();
        return answer;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Groups, static (at, group) =>
        {
            at.Text(group.Group);
            at.Error(group.Error);
        });
        to.EndStruct();
    }
}
