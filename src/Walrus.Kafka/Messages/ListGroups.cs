namespace Walrus.Kafka;

/// <summary>The ListGroups request (API key 16). An empty state or type filter matches all groups.</summary>
public sealed record ListGroupsRequest(IReadOnlyList<string> States, IReadOnlyList<string> Types)
{
    /// <summary>Decodes the request body.</summary>
    public static ListGroupsRequest Read(ref KafkaReader from)
    {
        ListGroupsRequest request = new(
            from.Version >= 4 ? from.Values(static (ref KafkaReader at) => at.Text()) : [],
            from.Version >= 5 ? from.Values(static (ref KafkaReader at) => at.Text()) : []);
        from.EndStruct();
        return request;
    }
}

/// <summary>A group in a ListGroups response.</summary>
public readonly record struct ListedGroup(string Group, string ProtocolType, string State)
{
    /// <summary>True for a classic-protocol group, false for a KIP-848 group or a share group.</summary>
    public bool IsClassic { get; init; } = true;

    /// <summary>Kafka's name of the group type.</summary>
    public string Type => IsClassic ? "classic" : ProtocolType == "share" ? "share" : "consumer";
}

/// <summary>The ListGroups response. It contains only the groups that the responding node coordinates.</summary>
public sealed record ListGroupsResponse(KafkaError Error, IReadOnlyList<ListedGroup> Groups) : IKafkaResponse
{
    /// <summary>Decodes the response body. Supports only version 0.</summary>
    public static ListGroupsResponse Read(ref KafkaReader from) =>
        new((KafkaError)from.Int16(), from.Structs(static (ref KafkaReader at) => new ListedGroup(at.Text(), at.Text(), State: "")));

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        to.Error(Error);
        to.Structs(Groups, static (at, group) =>
        {
            at.Text(group.Group);
            at.Text(group.ProtocolType);
            if (at.Version >= 4)
            {
                at.Text(group.State);
            }

            if (at.Version >= 5)
            {
                at.Text(group.Type);
            }
        });
        to.EndStruct();
    }
}
