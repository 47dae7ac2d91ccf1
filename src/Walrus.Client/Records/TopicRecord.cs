namespace Walrus.Client;

/// <summary>A record that was read from a topic.</summary>
/// <typeparam name="T">The value's type.</typeparam>
public class TopicRecord<T>
{
    /// <summary>Creates a record for a unit test.</summary>
    public TopicRecord(string? key, T value) =>
        (KeyBytes, Value, IsTombstone, Topic, Headers) = (RecordText.Encode(key), value, value is null, "", []);

    internal TopicRecord(string topic, RecordPosition position, EntryData data, RecordHeaders headers, T value)
    {
        (Topic, Partition, Offset, Timestamp) = (topic, position.Partition, position.Offset, data.Time.GetValueOrDefault());
        (KeyBytes, Value, IsTombstone, Headers) = (data.Key, value, data.Value is null, headers);
    }

    /// <summary>The key as UTF-8 text, or null if the record has no key.</summary>
    public string? Key => field ??= RecordText.Decode(KeyBytes);

    /// <summary>The key as it is stored, for keys that are not text.</summary>
    public ReadOnlyMemory<byte>? KeyBytes { get; init; }

    /// <summary>The value. It is the type's default if <see cref="IsTombstone"/> is true.</summary>
    public T Value { get; }

    /// <summary>True if the record has no value. In a compacted topic, such a record deletes its key.</summary>
    public bool IsTombstone { get; init; }

    /// <summary>The headers.</summary>
    public RecordHeaders Headers { get; init; }

    /// <summary>The topic.</summary>
    public string Topic { get; init; }

    /// <summary>The partition, from 0.</summary>
    public int Partition { get; init; }

    /// <summary>The offset in the partition. Offsets increase but may have gaps.</summary>
    public long Offset { get; init; }

    /// <summary>The timestamp, or <see cref="DateTimeOffset.MinValue"/> if the stored one is not a valid date.</summary>
    public DateTimeOffset Timestamp { get; init; }
}
