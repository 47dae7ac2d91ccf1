using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Walrus.Client;
using Walrus.Storage;

namespace Walrus.Durable.Outbox;

/// <summary>
/// An entry in the log of a producer. What the log has no place for stands in a header behind those of the entry: where it goes, and whether its value is null.
/// </summary>
/// <param name="Number">Its offset in the log.</param>
/// <param name="Topic">Where it goes.</param>
/// <param name="Partition">The partition that its sender has named; null when it is to be chosen.</param>
/// <param name="Turn">Counts the entries without a key, by which their partition is chosen.</param>
/// <param name="Data">What it consists of.</param>
internal sealed record StoredEntry(long Number, TopicName Topic, int? Partition, uint Turn, EntryData Data)
{
    /// <summary>See <see cref="DurableProducer.EntryHeader"/>.</summary>
    public const string Header = "walrus-entry";

    private const string Place = "walrus-place";
    private const int TopicAt = 1 + sizeof(int) + sizeof(uint);
    private const byte IsNull = 1;
    private const byte HasPartition = 2;

    /// <summary>About how much memory it takes.</summary>
    public int Bytes => 256 + (Data.Value?.Length ?? 0) + (Data.Key?.Length ?? 0);

    /// <summary>As the log takes it.</summary>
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

    /// <summary>As it was.</summary>
    /// <exception cref="InvalidDataException">Something else wrote to the log.</exception>
    public static StoredEntry Of(Entry entry)
    {
        if (entry.Headers is not [.., { Name: Place, Value: { Length: > TopicAt } place }] || !TopicName.TryParse(Encoding.UTF8.GetString(place.Span[TopicAt..]), out TopicName topic))
        {
            throw new InvalidDataException($"The entry at {entry.Offset} was not written by a durable producer.");
        }

        EntryData data = new()
        {
            Value = (place.Span[0] & IsNull) != 0 ? default(ReadOnlyMemory<byte>?) : entry.Value,
            Key = entry.Key,
            Headers = [.. entry.Headers.Take(entry.Headers.Count - 1).Select(static header => KeyValuePair.Create(header.Name, header.Value))],
            Time = entry.Timestamp.ToDateTimeOffset(),
        };
        int? partition = (place.Span[0] & HasPartition) != 0 ? BinaryPrimitives.ReadInt32LittleEndian(place.Span[1..]) : null;
        return new StoredEntry(entry.Offset.Value, topic, partition, BinaryPrimitives.ReadUInt32LittleEndian(place.Span[(1 + sizeof(int))..]), data);
    }

    /// <summary>As it leaves: with a header that says which entry of which log it is.</summary>
    public EntryData ToSend(Guid log) => new()
    {
        Value = Data.Value,
        Key = Data.Key,
        Time = Data.Time,
        Headers = [.. Data.Headers, new(Header, Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{log:N}:{Number}")))],
    };

    /// <summary>The number of an entry that has arrived; null when it comes from another log.</summary>
    public static long? NumberOf(string? header, Guid log) =>
        header?.Split(':') is [{ } id, { } number] && id == log.ToString("N") && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long found) ? found : null;
}
