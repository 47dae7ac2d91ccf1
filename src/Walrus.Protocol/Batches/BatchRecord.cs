namespace Walrus.Protocol;

/// <summary>One record of a record batch.</summary>
/// <param name="Value">The record value, or null for a tombstone. Text commands such as GET return a null value as empty.</param>
internal readonly record struct BatchRecord(ReadOnlyMemory<byte>? Value)
{
    /// <summary>The entry's offset; ignored when a batch is written, because the broker assigns it.</summary>
    public Offset Offset { get; init; }

    /// <summary>The record's timestamp.</summary>
    public EntryTimestamp Timestamp { get; init; }

    /// <summary>The record key, or null if there is none. An empty key is distinct from no key.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The record headers in order, or null if there are none. Names may repeat, and values may be null.</summary>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>>? Headers { get; init; }
}
