using System.Text;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>An entry's value and its optional key, headers and timestamp. <c>PutAsync</c> copies them before it returns.</summary>
public sealed class EntryData
{
    /// <summary>Creates an entry. It is a tombstone unless <see cref="Value"/> is set.</summary>
    public EntryData()
    {
    }

    /// <summary>Creates an entry with a binary value.</summary>
    public EntryData(ReadOnlyMemory<byte> value) => Value = value;

    /// <summary>Creates an entry whose value is this text, encoded as UTF-8.</summary>
    public EntryData(string text) => Value = Encoding.UTF8.GetBytes(text);

    /// <summary>
    /// The value, or null for a tombstone. Requests that return only the value, such as GET, return a tombstone as empty.
    /// </summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    /// <summary>The key, or null. Equal keys go to the same partition unless a partition is specified.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>
    /// The headers, in order. Names may repeat and values may be null. At most 1,000 are allowed.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> Headers { get; init; } = [];

    /// <summary>
    /// The timestamp, with millisecond precision. When writing, null uses the client's clock. When reading, null means that it is
    /// unavailable.
    /// </summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>
    /// The stored timestamp of an entry that was read. Unlike <see cref="Time"/>, it can be outside the range of .NET dates.
    /// </summary>
    internal EntryTimestamp? Timestamp { get; private init; }

    /// <summary>The value decoded as UTF-8, or null for a tombstone.</summary>
    public string? Text => Value is { } value ? Encoding.UTF8.GetString(value.Span) : null;

    /// <summary>
    /// Returns the value of the last header with this name, decoded as UTF-8. Null if the header is missing or has a null value.
    /// </summary>
    public string? FindHeader(string name)
    {
        for (int index = Headers.Count - 1; index >= 0; index--)
        {
            if (string.Equals(Headers[index].Key, name, StringComparison.Ordinal))
            {
                return Headers[index].Value is { } value ? Encoding.UTF8.GetString(value.Span) : null;
            }
        }

        return null;
    }

    internal static EntryData Of(in BatchRecord record) => new()
    {
        Value = record.Value,
        Key = record.Key,
        Headers = record.Headers ?? [],
        Time = TimeOf(record.Timestamp),
        Timestamp = record.Timestamp,
    };

    internal BatchRecord ToRecord(DateTimeOffset now) =>
        new(Value) { Key = Key, Headers = ClientTelemetry.WithTrace(Headers), Timestamp = EntryTimestamp.From(Time ?? now) };

    /// <summary>Returns a copy with another key and value.</summary>
    internal EntryData With(ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value) =>
        new() { Key = key, Value = value, Headers = Headers, Time = Time, Timestamp = Timestamp };

    /// <summary>
    /// Converts a timestamp to a date. Returns null if it is outside the .NET date range, which a Kafka producer can cause.
    /// </summary>
    private static DateTimeOffset? TimeOf(EntryTimestamp time) =>
        time >= EntryTimestamp.From(DateTimeOffset.MinValue) && time <= EntryTimestamp.From(DateTimeOffset.MaxValue)
            ? time.ToDateTimeOffset()
            : null;
}
