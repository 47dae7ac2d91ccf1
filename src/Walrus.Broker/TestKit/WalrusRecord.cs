using System.Collections.Immutable;
using System.Text;
using Walrus.Broker.Services;

namespace Walrus.Broker;

/// <summary>A record that a test seeds or receives. A key or value with a schema is JSON text.</summary>
/// <param name="Key">The key as text, or null.</param>
/// <param name="Value">The value as text. Null is a tombstone.</param>
public sealed record WalrusRecord(string? Key, string? Value)
{
    private const int ShownCharsMax = 200;

    /// <summary>The key as text. A new one replaces <see cref="KeyBytes"/>, and is encoded with the same schema.</summary>
    public string? Key { get; init => (field, KeyBytes) = (value, default); } = Key;

    /// <summary>The value as text. A new one replaces <see cref="ValueBytes"/>, and is encoded with the same schema.</summary>
    public string? Value { get; init => (field, ValueBytes) = (value, default); } = Value;

    /// <summary>The stored bytes of the key. When seeding, they take precedence over <see cref="Key"/>.</summary>
    public ReadOnlyMemory<byte>? KeyBytes { get; init; }

    /// <summary>The stored bytes of the value. When seeding, they take precedence over <see cref="Value"/>.</summary>
    public ReadOnlyMemory<byte>? ValueBytes { get; init; }

    /// <summary>When seeding, the subject whose latest schema encodes the JSON key.</summary>
    public string? KeySubject { get; init; }

    /// <summary>When seeding, the subject whose latest schema encodes the JSON value.</summary>
    public string? ValueSubject { get; init; }

    /// <summary>The headers as text. A repeated header has its last value.</summary>
    public IReadOnlyDictionary<string, string?> Headers { get; init; } = ImmutableDictionary<string, string?>.Empty;

    /// <summary>The partition. When seeding, null hashes the key with the topic's partitioner.</summary>
    public int? Partition { get; init; }

    /// <summary>The offset of a stored record.</summary>
    public long Offset { get; internal init; } = -1;

    /// <summary>The timestamp. When seeding, null means now.</summary>
    public DateTimeOffset? Timestamp { get; init; }

    /// <summary>The schemas that a received record was decoded with.</summary>
    internal (SchemaChoice? Key, SchemaChoice? Value) Schemas { get; init; }

    /// <summary>Returns the position, and the start of the key, the value and the headers.</summary>
    public override string ToString() => $"{Partition}/{Offset} key={Shorten(Key)} value={Shorten(Value)}"
        + (Headers.Count == 0 ? "" : $" headers={Shorten(string.Join(' ', Headers))}");

    internal static string? TextOf(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Encoding.UTF8.GetString(some.Span) : null;

    internal static ReadOnlyMemory<byte>? BytesOf(string? text) =>
        text is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(text);

    private static string Shorten(string? text) => text is { Length: > ShownCharsMax } ? text[..ShownCharsMax] + "…" : text ?? "null";
}
