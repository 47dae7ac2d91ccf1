using System.Text;
using Confluent.Kafka;
using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A record as a consumer delivers it, in the notation of the drivers.</summary>
internal sealed record ClientRecord(int Partition, long Offset, long Timestamp, string Key, string Value, string Headers)
{
    public const string Null = "NULL";

    public static ClientRecord Of(TopicRecord<string> record) => new(
        record.Partition,
        record.Offset,
        record.Timestamp.ToUnixTimeMilliseconds(),
        record.Key ?? Null,
        record.IsTombstone ? Null : record.Value,
        string.Join(',', record.Headers.Select(header => $"{header.Key}={record.Headers[header.Key]}")));

    public static ClientRecord Of(TopicPartitionOffset position, Message<string?, string?> message) => new(
        position.Partition,
        position.Offset,
        message.Timestamp.UnixTimestampMs,
        message.Key ?? Null,
        message.Value ?? Null,
        string.Join(',', (message.Headers ?? []).Select(static each => $"{each.Key}={Encoding.UTF8.GetString(each.GetValueBytes())}")));
}
