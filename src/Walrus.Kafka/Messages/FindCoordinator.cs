namespace Walrus.Kafka;

/// <summary>The FindCoordinator request (API key 10). Before version 4 it has exactly one key.</summary>
public sealed record FindCoordinatorRequest(sbyte Kind, IReadOnlyList<string> Keys)
{
    /// <summary>The key type for group IDs.</summary>
    public const sbyte Group = 0;

    /// <summary>The key type for transactional IDs.</summary>
    public const sbyte Transaction = 1;

    /// <summary>Decodes the request body.</summary>
    public static FindCoordinatorRequest Read(ref KafkaReader from)
    {
        string? key = from.Version < 4 ? from.Text() : null;
        sbyte kind = from.Version >= 1 ? from.Int8() : Group;
        FindCoordinatorRequest request = new(kind, key is null ? from.Values(static (ref KafkaReader at) => at.Text()) : [key]);
        from.EndStruct();
        return request;
    }
}

/// <summary>The FindCoordinator result for one key. The node is null on error.</summary>
public sealed record FoundCoordinator(string Key, KafkaError Error, KafkaBroker? Node, string? Reason = null);

/// <summary>The FindCoordinator response.</summary>
public sealed record FindCoordinatorResponse(IReadOnlyList<FoundCoordinator> Found) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        if (to.Version >= 4)
        {
            to.Structs(Found, static (at, found) =>
            {
                at.Text(found.Key);
                WriteNode(at, found.Node);
                at.Error(found.Error);
                at.Text(found.Reason);
            });
        }
        else
        {
            to.Error(Found[0].Error);
            if (to.Version >= 1)
            {
                to.Text(Found[0].Reason);
            }

            WriteNode(to, Found[0].Node);
        }

        to.EndStruct();
    }

    private static void WriteNode(KafkaWriter to, KafkaBroker? node)
    {
        to.Int32(node?.Id ?? -1);
        to.Text(node?.Host ?? "");
        to.Int32(node?.Port ?? -1);
    }
}
