namespace Walrus.Client;

/// <summary>An entry with its position in the log.</summary>
/// <param name="Segment">The segment's number, from 1.</param>
/// <param name="Index">The entry's index in its segment, from 0.</param>
/// <param name="Partition">The partition, from 0.</param>
/// <param name="Payload">The value. The caller owns the memory.</param>
internal readonly record struct LogEntry(int Segment, long Index, int Partition, ReadOnlyMemory<byte> Payload)
{
    private readonly EntryData? _data;

    /// <summary>The value, key, headers and timestamp.</summary>
    public EntryData Data
    {
        get => _data ?? new EntryData(Payload);
        init => _data = value;
    }

    /// <summary>The offset in the partition. Offsets increase but may have gaps.</summary>
    public long Offset { get; init; }
}
