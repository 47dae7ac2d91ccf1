namespace Walrus.Storage;

/// <summary>
/// An entry (a record, in Kafka's terms) read from the log. Its memory stays valid indefinitely, unless the method that returned the entry
/// documents that the value is borrowed from a reusable buffer.
/// </summary>
public sealed record Entry(Offset Offset, EntryTimestamp Timestamp, ReadOnlyMemory<byte> Value)
{
    /// <summary>The key; null when the entry has none.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>True if the value is null. <see cref="Value"/> is then empty.</summary>
    public bool IsTombstone { get; init; }

    /// <summary>True if the broker set <see cref="Timestamp"/>, as Kafka's <c>LogAppendTime</c>.</summary>
    public bool IsLogAppendTime { get; init; }

    /// <summary>The headers in order; empty when the entry has none.</summary>
    public IReadOnlyList<EntryHeader> Headers { get; init; } = [];
}

/// <summary>One header of an entry: a UTF-8 name and an optional value.</summary>
/// <param name="Name">The header name. Several headers of an entry may have the same name.</param>
/// <param name="Value">The header value. Null is different from empty, as in Kafka.</param>
public readonly record struct EntryHeader(string Name, ReadOnlyMemory<byte>? Value);
