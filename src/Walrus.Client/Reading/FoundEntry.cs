using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>An entry read by position.</summary>
/// <param name="Next">The next index to request in the segment.</param>
/// <param name="Payload">The value, or empty for a tombstone.</param>
/// <param name="Data">The full entry.</param>
internal readonly record struct FoundEntry(long Next, ReadOnlyMemory<byte> Payload, EntryData Data)
{
    public static FoundEntry Of(long index, in BatchRecord record) =>
        new(index + 1, record.Value.GetValueOrDefault(), EntryData.Of(record));
}
