namespace Walrus.Kafka;

/// <summary>DeleteGroups (42).</summary>
/// <param name="Groups">Their names.</param>
public sealed record DeleteGroupsRequest(IReadOnlyList<string> Groups) : IKafkaRequest
{
    /// <summary>Reads the fields.</summary>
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

/// <summary>What became of a group.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Error">None when it is gone.</param>
public readonly record struct DeletedGroup(string Group, KafkaError Error);

/// <summary>The answer to DeleteGroups.</summary>
/// <param name="Groups">One for each that was named.</param>
public sealed record DeleteGroupsAnswer(IReadOnlyList<DeletedGroup> Groups) : IKafkaAnswer
{
    /// <summary>Reads the fields, as a client does.</summary>
    public static DeleteGroupsAnswer Read(ref KafkaReader from)
    {
        _ = from.Int32();
        DeleteGroupsAnswer answer = new(from.Structs(static (ref KafkaReader at) => new DeletedGroup(at.Text(), (KafkaError)at.Int16())));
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
