using System.Text.Json;
using Walrus.Broker.Configuration;
using Walrus.Storage;

namespace Walrus.Broker.Node.Identity;

/// <summary>Persists the node record inside the storage engine, so that identity and data cannot be lost separately.</summary>
internal sealed class NodeRecordStore(LogEngine engine, string directory)
{
    private static readonly ValueName Name = new("__node");

    /// <summary>Loads the node record. Returns null for a new store.</summary>
    /// <exception cref="NodeStartException">The record is invalid or from a newer version.</exception>
    public NodeRecord? Load()
    {
        if (engine.FindValue(Name) is not { } bytes)
        {
            return null;
        }

        try
        {
            NodeRecord? record = JsonSerializer.Deserialize(bytes.Span, IdentityJson.Default.NodeRecord);
            if (record is { Node: > 0, Starts: > 0 } && Enum.IsDefined(record.Phase) && record.Peers.All(IsValid)
                && (record.Secret is null || record.Secret.ToAuthentication() is not null))
            {
                return record;
            }
        }
        catch (JsonException)
        {
            // Reported below. The parser's details would not help an operator.
        }

        throw new NodeStartException(
            $"The store in {directory} has an unreadable node record: a newer version wrote it, or it was changed by hand. "
                + $"Use the version that wrote it, or salvage the data with walrus-cli repair.");
    }

    /// <summary>Saves the node record durably.</summary>
    /// <exception cref="StorageException">The store cannot be written.</exception>
    public ValueTask SaveAsync(NodeRecord record, CancellationToken cancellationToken)
    {
        byte[] bytes = JsonSerializer.SerializeToUtf8Bytes(record, IdentityJson.Default.NodeRecord);
        while (bytes.Length > LogEngine.ValueBytesMax)
        {
            // Drop peers until the record fits. Voters are listed first, so they remain.
            record = record with { Peers = [.. record.Peers.Take(record.Peers.Length / 2)] };
            bytes = JsonSerializer.SerializeToUtf8Bytes(record, IdentityJson.Default.NodeRecord);
        }

        return engine.SetValueAsync(Name, bytes, cancellationToken);
    }

    private static bool IsValid(PeerRecord? peer) => peer is { Node: > 0 } && Peers.PeerAddress.TryParse(Joined(peer), out _);

    private static string Joined(PeerRecord peer) =>
        peer.Host.Contains(':', StringComparison.Ordinal) ? $"[{peer.Host}]:{peer.Port}" : $"{peer.Host}:{peer.Port}";
}
