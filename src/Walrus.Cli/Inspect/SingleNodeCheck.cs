using System.Text.Json;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>
/// Detects the data directory of a single-node cluster (docs/internals/decisions/0009). Such a directory keeps its store ID after a repair,
/// so that the broker can start from it. In a larger cluster, a repaired directory needs a new ID, because other nodes rely on data that it
/// may have lost.
/// </summary>
internal static class SingleNodeCheck
{
    private static readonly ValueName Record = new("__node");

    /// <summary>Whether the store belongs to a broker, in a cluster of any size.</summary>
    public static bool IsBroker(StoreInspection store) => store.Values.Any(static value => value.Name == Record);

    /// <summary>
    /// Whether the data directory belongs to a single-node cluster: its stored node identity shows a member without peers. False if that
    /// identity is malformed.
    /// </summary>
    public static bool Owns(IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>> values)
    {
        if (!values.TryGetValue(Record, out var bytes))
        {
            return false;
        }

        try
        {
            using var record = JsonDocument.Parse(bytes);
            return record.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("phase"u8, out var phase) && phase is { ValueKind: JsonValueKind.String }
                && phase.ValueEquals("Member"u8)
                && root.TryGetProperty("peers"u8, out var peers) && peers is { ValueKind: JsonValueKind.Array }
                && peers.GetArrayLength() == 0;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
