using System.Globalization;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>The queue and the failed record of a dead letter.</summary>
internal readonly record struct DeadLetterOrigin(string Topic, string Group, int Partition, FailedDelivery Failure);

/// <summary>Converts between records and their dead letters, which have the headers of KIP-1191 (docs/queues.md).</summary>
internal static class DeadLetterFormat
{
    private const string Prefix = "__dlq.errors.";
    private const string HostedPrefix = "walrus-dead-";
    private const string Timestamp = "walrus.timestamp";
    private const string Checksum = "walrus.checksum";
    private const string Copied = "walrus.copied";
    private const string ErrorType = "walrus.error.type";
    private const string StackTrace = "walrus.error.stack";
    private const string OnlyGroupHeader = "walrus-only-group";
    private const string ExhaustedMessage = "the delivery limit was reached";
    private const int HeadersAdded = 9;
    private const int BytesAddedMax = 4_096;

    // By default, Kafka accepts no record whose timestamp is more than an hour ahead (message.timestamp.after.max.ms).
    private const long KafkaClockSkewMs = 3_600_000;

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
        string cause = failure.Kind == FailureKind.Rejected ? "rejected by a consumer" : ExhaustedMessage;
        return (copy ?? new Entry(default, default, default) { IsTombstone = true }) with
        {
            Headers =
            [
                .. Unrestricted(copy?.Headers ?? []),
                Header("topic", topic.Value),
                Header("partition", Text(partition)),
                Header("offset", Text(failure.Offset.Value)),
                Header("group", group.Value),
                Header("delivery.count", Text(failure.Count)),
                Header("message", failure.Reason ?? cause),
                Header(Timestamp, record is null ? "" : Text(record.Timestamp.UnixMilliseconds)),
                Header(Checksum, record is null ? "" : ChecksumOf(record)),
                Header(Copied, copy is null ? "false" : "true"),
                .. ErrorHeaders(failure.Error).Take(BatchLimits.EntryHeadersMax - HeadersAdded - (copy?.Headers.Count ?? 0)),
            ],
        };
    }

    /// <summary>Returns null for a record that is not a letter of this queue.</summary>
    /// <remarks>
    /// A queue can read a dead-letter topic, so a record can have several sets of headers. The last set counts. A letter that such a queue
    /// has republished is a duplicate.
    /// </remarks>
    public static ParsedLetter? Parse(Entry record, TopicName topic, string group)
    {
        if (FindHeaders(record) is not var (start, prefix))
        {
            return null;
        }

        if (Field("topic") != topic.Value || Field("group") != group)
        {
            return null;
        }

        LetterAuthor author = prefix == HostedPrefix ? LetterAuthor.HostedConsumer
            : Field(Copied) is null ? LetterAuthor.Kafka
            : LetterAuthor.Broker;
        bool hasCopy = author switch
        {
            LetterAuthor.Broker => Field(Copied) == "true",
            LetterAuthor.Kafka => !record.IsTombstone || record.Key is not null,
            _ => true,
        };
        bool hasPartition = int.TryParse(Field("partition"), NumberStyles.None, CultureInfo.InvariantCulture, out int partition);
        bool hasOffset = long.TryParse(Field("offset"), NumberStyles.None, CultureInfo.InvariantCulture, out long offset);
        string? attempts = Field(author == LetterAuthor.HostedConsumer ? "tries" : "delivery.count");
        _ = int.TryParse(attempts, NumberStyles.None, CultureInfo.InvariantCulture, out int count);
        IEnumerable<EntryHeader> original =
            record.Headers.Where((header, index) => index < start || !header.Name.StartsWith(prefix, StringComparison.Ordinal));
        return new ParsedLetter(author, partition, hasPartition && hasOffset && offset < Offset.NumberMax ? new(offset) : null)
        {
            Reason = Field("message") ?? "",
            ErrorType = Field(ErrorType),
            StackTrace = Field(StackTrace),
            DeliveryCount = count,
            Copy = hasCopy ? record with { Headers = [.. original] } : null,
            IsOriginal = other => author == LetterAuthor.Broker
                ? Field(Timestamp) == Text(other.Timestamp.UnixMilliseconds) && Field(Checksum) == ChecksumOf(other)
                : hasCopy ? other.IsTombstone == record.IsTombstone && ChecksumOf(other) == ChecksumOf(record)
                : other.Timestamp.UnixMilliseconds <= record.Timestamp.UnixMilliseconds + KafkaClockSkewMs,
        };

        string? Field(string name) => Find(record.Headers.Skip(start), prefix + name);
    }

    /// <summary>Returns null if the record is not a dead letter.</summary>
    public static (TopicName Topic, string Group)? QueueOf(Entry record) =>
        FindHeaders(record) is var (start, prefix)
        && TopicName.TryParse(Find(record.Headers.Skip(start), prefix + "topic"), out TopicName topic)
        && CursorName.TryParse(Find(record.Headers.Skip(start), prefix + "group"), out CursorName group)
            ? (topic, group.Value)
            : null;

    /// <summary>Returns where a letter's record came from, or null if the letter belongs to another queue.</summary>
    public static (int Partition, Offset Offset)? SourceOf(Entry letter, TopicName topic, string group) =>
        Parse(letter, topic, group) is { Offset: { } offset } parsed ? (parsed.Partition, offset) : null;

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

    /// <summary>Prepares a record or its copy for republishing.</summary>
    public static Entry Revive(Entry record, string group) => record with
    {
        Headers =
            [.. Unrestricted(record.Headers).Take(BatchLimits.EntryHeadersMax - 2), new(OnlyGroupHeader, Encoding.UTF8.GetBytes(group))],
    };

    /// <summary>Returns where the last set of a letter's headers starts.</summary>
    private static (int Start, string Prefix)? FindHeaders(Entry record)
    {
        int start = record.Headers.ToList()
            .FindLastIndex(static header => header.Name is Prefix + "topic" or HostedPrefix + "topic" or OnlyGroupHeader);
        if (start < 0 || record.Headers[start].Name == OnlyGroupHeader)
        {
            return null;
        }

        return (start, record.Headers[start].Name == Prefix + "topic" ? Prefix : HostedPrefix);
    }

    private static IEnumerable<EntryHeader> ErrorHeaders(string? error) => (error?.Split('\n', 2) ?? []).Zip([ErrorType, StackTrace])
        .Select(static part => Header(part.Second, part.First));

    private static bool HasRoomForHeaders(Entry record) => record.Headers.Count <= BatchLimits.EntryHeadersMax - HeadersAdded
        && RecordBatchWriter.RecordBytesMax(record.ToRecord()) <= BatchLimits.BytesMax - BytesAddedMax;

    private static string ChecksumOf(Entry record) =>
        $"{Crc32C.Compute(record.Key.GetValueOrDefault().Span):x8}{Crc32C.Compute(record.Value.Span):x8}";

    private static IEnumerable<EntryHeader> Unrestricted(IEnumerable<EntryHeader> headers) =>
        headers.Where(static header => header.Name != OnlyGroupHeader);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static EntryHeader Header(string name, string value) => new(Prefix + name, Encoding.UTF8.GetBytes(value));

    private static string? Find(Entry letter, string name) => Find(letter.Headers, Prefix + name);

    private static string? Find(IEnumerable<EntryHeader> headers, string name) =>
        headers.LastOrDefault(header => header.Name == name).Value is { } text ? Encoding.UTF8.GetString(text.Span) : null;
}
