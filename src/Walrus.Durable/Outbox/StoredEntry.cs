using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Walrus.Client;
using Walrus.Storage;

namespace Walrus.Durable.Outbox;

/// <summary>
/// An entry in the local log. On disk, an additional header stores its target topic and partition, and whether it is a tombstone.
/// </summary>
/// <param name="Number">The offset in the local log.</param>
/// <param name="Topic">The target topic.</param>
/// <param name="Partition">The explicit partition, or null.</param>
/// <param name="Turn">The round-robin counter for entries without a key.</param>
/// <param name="Data">The content.</param>
internal sealed record StoredEntry(long Number, TopicName Topic, int? Partition, uint Turn, EntryData Data)
{
    /// <summary>See <see cref="DurableProducer.EntryHeader"/>.</summary>
    public const string Header = "walrus-entry";

    private const string Place = "walrus-place";
    private const int TopicAt = 1 + sizeof(int) + sizeof(uint);
    private const byte IsNull = 1;
    private const byte HasPartition = 2;

    /// <summary>The approximate size in memory.</summary>
    public int Bytes => 256 + (Data.Value?.Length ?? 0) + (Data.Key?.Length ?? 0)
        + Data.Headers.Sum(static header => header.Key.Length + (header.Value?.Length ?? 0));

    /// <summary>Encodes an entry for the local log.</summary>
    public static NewEntry ToNew(TopicName topic, EntryData entry, int? partition, uint turn, DateTimeOffset now)
    {
        byte[] place = new byte[TopicAt + Encoding.UTF8.GetByteCount(topic.Value)];
        place[0] = (byte)((entry.Value is null ? IsNull : 0) | (partition is null ? 0 : HasPartition));
        BinaryPrimitives.WriteInt32LittleEndian(place.AsSpan(1), partition ?? 0);
        BinaryPrimitives.WriteUInt32LittleEndian(place.AsSpan(1 + sizeof(int)), turn);
        _ = Encoding.UTF8.GetBytes(topic.Value, place.AsSpan(TopicAt));
        return new NewEntry(entry.Value.GetValueOrDefault())
        {
            Key = entry.Key,
            Headers = [.. entry.Headers.Select(static header => new EntryHeader(header.Key, header.Value)), new EntryHeader(Place, place)],
            Timestamp = EntryTimestamp.From(entry.Time ?? now),
        };
    }

    /// <summary>Decodes an entry from the local log.</summary>
    /// <exception cref="InvalidDataException">Something else wrote to the log.</exception>
    public static StoredEntry Of(Entry entry)
    {
        if (entry.Headers is not [.., { Name: Place, Value: { Length: > TopicAt } place }]
            || !TopicName.TryParse(Encoding.UTF8.GetString(place.Span[TopicAt..]), out TopicName topic))
        {
            throw new InvalidDataException($"The entry at offset {entry.Offset} of the local log was not written by a durable producer.");
        }

        EntryData data = new()
        {
            Value = (place.Span[0] & IsNull) != 0 ? default(ReadOnlyMemory<byte>?) : entry.Value,
            Key = entry.Key,
            Headers =
            [
                .. entry.Headers.Take(entry.Headers.Count - 1).Select(static header => KeyValuePair.Create(header.Name, header.Value)),
            ],
            Time = entry.Timestamp.ToDateTimeOffset(),
        };
        int? partition = (place.Span[0] & HasPartition) != 0 ? BinaryPrimitives.ReadInt32LittleEndian(place.Span[1..]) : null;
        return new StoredEntry(
            entry.Offset.Value, topic, partition, BinaryPrimitives.ReadUInt32LittleEndian(place.Span[(1 + sizeof(int))..]), data);
    }

    /// <summary>Returns the entry to forward, with an added header that holds the local log's ID and the entry's number.</summary>
    public EntryData ToSend(Guid log) => new()
    {
        Value = Data.Value,
        Key = Data.Key,
        Time = Data.Time,
        Headers = [.. Data.Headers, new(Header, Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{log:N}:{Number}")))],
    };

    /// <summary>
    /// Parses the entry number from a <c>walrus-entry</c> header. Returns null if the header is missing, malformed or from another local
    /// log.
    /// </summary>
    public static long? NumberOf(string? header, Guid log) =>
        header?.Split(':') is [{ } id, { } number]
            && id == log.ToString("N")
            && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long found) ? found : null;
}
