using System.Text.Json;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>
/// Tells from a broker's own record, a durable value of its store (docs/decisions/0009), whether it is a cluster of one. It goes on from a repaired store only
/// when that has the old one's id, and may: no other node else remembers what it confirmed. In a larger cluster a repaired store must not vouch for anything.
/// </summary>
internal static class LoneBroker
{
    private static readonly ValueName Record = new("__node");

    /// <summary>True for the store of a broker that takes part in its cluster and knows of no other node. Total.</summary>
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
                && root.TryGetProperty("phase"u8, out var phase) && phase is { ValueKind: JsonValueKind.String } && phase.ValueEquals("Member"u8)
                && root.TryGetProperty("peers"u8, out var peers) && peers is { ValueKind: JsonValueKind.Array } && peers.GetArrayLength() == 0;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
