using System.Globalization;
using System.Text;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>The queue and the failed record of a dead letter.</summary>
internal readonly record struct DeadLetterOrigin(string Topic, string Group, int Partition, FailedDelivery Failure);

/// <summary>Converts between records and their dead letters, which have the headers of KIP-1191 (docs/queues.md).</summary>
internal static class DeadLetterFormat
{
    private const string Prefix = "__dlq.errors.";
    private const string Timestamp = "walrus.timestamp";
    private const string Checksum = "walrus.checksum";
    private const string Copied = "walrus.copied";
    private const string OnlyGroupHeader = "walrus-only-group";
    private const string ExhaustedMessage = "the delivery limit was reached";
    private const int HeadersAdded = 9;
    private const int BytesAddedMax = 4_096;

    public static BatchRecord ToRecord(this Entry entry) => new(entry.IsTombstone ? default(ReadOnlyMemory<byte>?) : entry.Value)
    {
        Offset = entry.Offset,
        Timestamp = entry.Timestamp,
        Key = entry.Key,
        Headers = entry.Headers.Count == 0 ? null : [.. entry.Headers.Select(static one => KeyValuePair.Create(one.Name, one.Value))],
    };

    /// <summary><paramref name="record"/> is null if retention or compaction has removed it.</summary>
    public static Entry LetterOf(TopicName topic, int partition, CursorName group, FailedDelivery failure, Entry? record, bool copies)
    {
        Entry? copy = copies && record is not null && HasRoomForHeaders(record) ? record : null;
        return (copy ?? new Entry(default, default, default) { IsTombstone = true }) with
        {
            Headers =
            [
                .. WithoutOurs(copy?.Headers ?? []),
                Header("topic", topic.Value),
                Header("partition", Text(partition)),
                Header("offset", Text(failure.Offset.Value)),
                Header("group", group.Value),
                Header("delivery.count", Text(failure.Count)),
                Header("message", failure.Kind == FailureKind.Rejected ? "rejected by a consumer" : ExhaustedMessage),
                Header(Timestamp, record is null ? "" : Text(record.Timestamp.UnixMilliseconds)),
                Header(Checksum, record is null ? "" : ChecksumOf(record)),
                Header(Copied, copy is null ? "false" : "true"),
            ],
        };
    }

    /// <summary>Returns where a letter's record came from, or null if the letter belongs to another queue.</summary>
    public static (int Partition, Offset Offset)? SourceOf(Entry letter, TopicName topic, string group) =>
        Find(letter, "topic") == topic.Value && Find(letter, "group") == group
        && int.TryParse(Find(letter, "partition"), NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
        && long.TryParse(Find(letter, "offset"), NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
        && offset < Limits.MetadataNumberMax
            ? (partition, new Offset(offset))
            : null;

    /// <summary>Returns null if the record is not a dead letter.</summary>
    public static DeadLetterOrigin? OriginOf(Entry letter)
    {
        if (!TopicName.TryParse(Find(letter, "topic"), out TopicName topic)
            || !CursorName.TryParse(Find(letter, "group"), out CursorName group)
            || SourceOf(letter, topic, group.Value) is not var (partition, offset))
        {
            return null;
        }

        _ = short.TryParse(Find(letter, "delivery.count"), NumberStyles.None, CultureInfo.InvariantCulture, out short count);
        FailureKind kind = Find(letter, "message") == ExhaustedMessage ? FailureKind.Exhausted : FailureKind.Rejected;
        return new DeadLetterOrigin(topic.Value, group.Value, partition, new FailedDelivery(offset, Math.Max((int)count, 1), kind));
    }

    public static bool HasCopy(Entry letter) => Find(letter, Copied) == "true";

    /// <summary>A recreated topic has another record at the same offset.</summary>
    public static bool RefersTo(Entry letter, Entry record) =>
        Find(letter, Timestamp) == Text(record.Timestamp.UnixMilliseconds) && Find(letter, Checksum) == ChecksumOf(record);

    /// <summary>Prepares a record or its copy for republishing.</summary>
    public static Entry Revive(Entry record, string group) => record with
    {
        Headers = [.. WithoutOurs(record.Headers).Append(new(OnlyGroupHeader, Encoding.UTF8.GetBytes(group))).Take(Limits.EntryHeadersMax)],
    };

    private static bool HasRoomForHeaders(Entry record) => record.Headers.Count <= Limits.EntryHeadersMax - HeadersAdded
        && RecordBatchWriter.RecordBytesMax(record.ToRecord()) <= Limits.BatchBytesMax - BytesAddedMax;

    private static string ChecksumOf(Entry record) =>
        $"{Crc32C.Compute(record.Key.GetValueOrDefault().Span):x8}{Crc32C.Compute(record.Value.Span):x8}";

    private static IEnumerable<EntryHeader> WithoutOurs(IEnumerable<EntryHeader> headers) =>
        headers.Where(static header => header.Name != OnlyGroupHeader && !header.Name.StartsWith(Prefix, StringComparison.Ordinal));

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static EntryHeader Header(string name, string value) => new(Prefix + name, Encoding.UTF8.GetBytes(value));

    private static string? Find(Entry letter, string name) =>
        letter.Headers.LastOrDefault(header => header.Name == Prefix + name).Value is { } text ? Encoding.UTF8.GetString(text.Span) : null;
}
