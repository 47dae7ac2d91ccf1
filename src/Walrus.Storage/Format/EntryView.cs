using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// A view of one entry in a read buffer, valid only as long as that buffer. A view from a <see cref="ReadResult"/> is valid until the
/// result is disposed. The entry's layout is already validated, so no member throws.
/// </summary>
public readonly ref struct EntryView
{
    private readonly ReadOnlySpan<byte> _headers;

    /// <summary>
    /// Creates a view of an entry. The caller must have validated <paramref name="headers"/> with <see cref="EntryFields.AreHeaders"/>.
    /// </summary>
    internal EntryView(
        Offset offset,
        EntryTimestamp timestamp,
        bool hasKey,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> value,
        int headerCount,
        ReadOnlySpan<byte> headers)
    {
        Offset = offset;
        Timestamp = timestamp;
        HasKey = hasKey;
        Key = key;
        Value = value;
        HeaderCount = headerCount;
        _headers = headers;
    }

    /// <summary>The entry's offset.</summary>
    public Offset Offset { get; }

    /// <summary>The timestamp set by the producer or the engine.</summary>
    public EntryTimestamp Timestamp { get; }

    /// <summary>False if the key is null, which is different from an empty key.</summary>
    public bool HasKey { get; }

    /// <summary>The key's bytes; empty when there is none.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>The value's bytes. A null value (Kafka's tombstone) reads as empty.</summary>
    public ReadOnlySpan<byte> Value { get; }

    /// <summary>True if the value is null, which is different from an empty one.</summary>
    public bool IsTombstone { get; internal init; }

    /// <inheritdoc cref="Entry.IsLogAppendTime"/>
    internal bool IsLogAppendTime { get; init; }

    /// <summary>The number of headers. Call <see cref="ToEntry()"/> to read them.</summary>
    public int HeaderCount { get; }

    /// <summary>Copies the entry, including its headers, into an <see cref="Entry"/> that owns its memory.</summary>
    public Entry ToEntry() => With(Value.ToArray());

    internal bool HasHeader(string name) => EntryFields.HasHeader(_headers, HeaderCount, name);

    /// <summary>Copies the entry, allocating its value from <paramref name="values"/>.</summary>
    internal Entry ToEntry(ref ValueBlocks values) => With(values.Copy(Value));

    /// <summary>
    /// Creates an <see cref="Entry"/> with copies of the key and headers. The value is not copied: it is a slice of the read buffer
    /// <paramref name="lender"/>.
    /// </summary>
    internal Entry ToEntry(ReadOnlyMemory<byte> lender) =>
        With(lender.Span.Overlaps(Value, out int at) ? lender.Slice(at, Value.Length) : default);

    private Entry With(ReadOnlyMemory<byte> value) => new(Offset, Timestamp, value)
    {
        Key = EntryFields.ToOptional(HasKey, Key),
        IsTombstone = IsTombstone,
        IsLogAppendTime = IsLogAppendTime,
        Headers = EntryFields.ToHeaders(_headers, HeaderCount),
    };
}
