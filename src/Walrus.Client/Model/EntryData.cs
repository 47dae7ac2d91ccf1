using System.Text;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>An entry's value and its optional key, headers and timestamp. Do not modify the memory until the put completes.</summary>
public sealed class EntryData
{
    /// <summary>Creates an entry. It is a tombstone unless <see cref="Value"/> is set.</summary>
    public EntryData()
    {
    }

    /// <summary>An entry with these bytes.</summary>
    public EntryData(ReadOnlyMemory<byte> value) => Value = value;

    /// <summary>An entry with this text, as UTF-8.</summary>
    public EntryData(string text) => Value = Encoding.UTF8.GetBytes(text);

    /// <summary>The value, or null for a tombstone. Text commands show a tombstone as empty.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    /// <summary>The key, or null. Equal keys go to the same partition unless a partition is specified.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>Names and values, in order; names may repeat, values may be null. At most <see cref="Limits.EntryHeadersMax"/>.</summary>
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

    /// <summary>The value as UTF-8; null when there is none.</summary>
    public string? Text => Value is { } value ? Encoding.UTF8.GetString(value.Span) : null;

    /// <summary>The value of the last header with this name as UTF-8; null when there is none, or it has no value.</summary>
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

    /// <summary>Returns null for an out-of-range timestamp, which a Kafka producer can write.</summary>
    private static DateTimeOffset? TimeOf(EntryTimestamp time) =>
        time >= EntryTimestamp.From(DateTimeOffset.MinValue) && time <= EntryTimestamp.From(DateTimeOffset.MaxValue)
            ? time.ToDateTimeOffset()
            : null;
}
