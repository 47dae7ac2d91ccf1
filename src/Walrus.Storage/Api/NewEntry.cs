namespace Walrus.Storage;

/// <summary>An entry to append. The caller can reuse the memory as soon as the append method returns its task.</summary>
public readonly record struct NewEntry(ReadOnlyMemory<byte> Value)
{
    /// <summary>The key, or null for no key. An empty key is different from null.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The optional headers, in order; names may repeat.</summary>
    public IReadOnlyList<EntryHeader>? Headers { get; init; }

    /// <summary>The entry's timestamp, or null to use the engine's clock at the time of the append.</summary>
    public EntryTimestamp? Timestamp { get; init; }
}
