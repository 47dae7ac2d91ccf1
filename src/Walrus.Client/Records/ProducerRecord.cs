namespace Walrus.Client;

/// <summary>A record to produce.</summary>
/// <typeparam name="T">The value's type, which selects the serializer.</typeparam>
/// <param name="key">The key, or null. Records with equal keys go to the same partition.</param>
/// <param name="value">The value. Null produces a tombstone.</param>
public sealed class ProducerRecord<T>(string? key, T value)
{
    /// <summary>The key as UTF-8 text, or null.</summary>
    public string? Key => RecordText.Decode(KeyBytes);

    /// <summary>The key as it is stored. Set it for a key that is not text.</summary>
    public ReadOnlyMemory<byte>? KeyBytes { get; init; } = RecordText.Encode(key);

    /// <summary>The value, or null for a tombstone.</summary>
    public T Value { get; } = value;

    /// <summary>The headers.</summary>
    public RecordHeaders Headers { get; init; } = [];

    /// <summary>The partition. Null selects it by the key, or round-robin without a key.</summary>
    public int? Partition { get; init; }

    /// <summary>The timestamp, which is stored in milliseconds. Null uses the current time.</summary>
    public DateTimeOffset? Timestamp { get; init; }

    /// <summary>
    /// When the broker appends the record. Null appends it at once. The topic needs <see cref="WalrusClient.CreateScheduleAsync"/>.
    /// The produce call then returns the record's position in the schedule topic.
    /// </summary>
    public DateTimeOffset? DeliverAt { get; init; }
}
