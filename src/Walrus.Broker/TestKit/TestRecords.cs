using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Security;
using Walrus.Storage;
using static Walrus.Broker.WalrusRecord;

namespace Walrus.Broker;

/// <summary>Writes and reads <see cref="WalrusRecord"/>s through one node's services, without regard to grants.</summary>
internal sealed class TestRecords(BrokerServices services)
{
    private const int ReadBytes = 256 * 1024;

    private readonly SchemaAccess _access = new(
        new Authorizer(static () => AccessTable.Empty, recovers: false, new AuditLog(NullLoggerFactory.Instance)),
        new ClientSession("test", isSecure: true));

    /// <summary>Encodes and validates a record.</summary>
    public async ValueTask<Result<PreparedBatch>> PrepareAsync(TopicMetadata topic, WalrusRecord record)
    {
        BatchRecord plain = new(record.ValueBytes ?? BytesOf(record.Value))
        {
            Key = record.KeyBytes ?? BytesOf(record.Key),
            Timestamp = EntryTimestamp.From(record.Timestamp ?? TimeProvider.System.GetUtcNow()),
            Headers = [.. record.Headers.Select(static header => KeyValuePair.Create(header.Key, BytesOf(header.Value)))],
        };
        Result<BatchRecord> encoded = await new EntryEncoder(services.Schemas, _access).EncodeAsync(
            plain,
            record.KeyBytes is null ? ChoiceOf(record.KeySubject) ?? record.Schemas.Key : null,
            record.ValueBytes is null ? ChoiceOf(record.ValueSubject) ?? record.Schemas.Value : null);
        return encoded.Then(one =>
            services.Log.Produce.Prepare(topic, record.Partition ?? Request.AnyPartition, RecordBatchWriter.Write([one])));

        static SchemaChoice? ChoiceOf(string? subject) => subject is null ? null : new(Subject: subject);
    }

    /// <summary>Reads the next committed records of a partition, and returns the offset to continue from.</summary>
    public async ValueTask<Result<(List<WalrusRecord> Records, Offset Next)>> ReadAsync(
        TopicName topic, PartitionId partition, Offset from, CancellationToken cancellationToken)
    {
        PartitionRead read = await services.Log.Fetch.ReadAsync(partition, from, ReadBytes, cancellationToken);
        if (read.Status is not (PartitionReadStatus.Entries or PartitionReadStatus.AtEnd or PartitionReadStatus.OutOfRange))
        {
            return BrokerError.Unavailable(read.Reason ?? $"partition {partition.Number} cannot be read");
        }

        // The schemas of these records may have been registered through another node.
        Result<SchemaTable> schemas = read.Entries.Count > 0 ? await services.Schemas.ReadAsync() : services.Schemas.Local;
        if (schemas.Error is { } error)
        {
            return error;
        }

        EntryDecoder decoder = new(schemas.Value, services.Schemas.Workspace, _access, topic);
        List<WalrusRecord> records = [];
        foreach (Entry entry in read.Entries)
        {
            records.Add(RecordOf(partition, entry, await decoder.DecodeAsync(entry, isSearched: false, cancellationToken)));
            from = entry.Offset.Next;
        }

        return (records, read.Status == PartitionReadStatus.AtEnd ? Offset.Max(from, read.Next) : from);
    }

    private static SchemaChoice? SchemaOf(DecodedBytes? part) =>
        part?.Json is null ? null : new(part.SchemaId, MessageType: part.MessageType);

    private static WalrusRecord RecordOf(PartitionId partition, Entry entry, DecodedEntry decoded)
    {
        ReadOnlyMemory<byte>? value = entry.IsTombstone ? default(ReadOnlyMemory<byte>?) : entry.Value;
        long time = entry.Timestamp.UnixMilliseconds;
        return new WalrusRecord(TextOf(decoded.Key?.Json ?? entry.Key), TextOf(decoded.Value?.Json ?? value))
        {
            KeyBytes = entry.Key,
            ValueBytes = value,
            Schemas = (SchemaOf(decoded.Key), SchemaOf(decoded.Value)),
            Partition = partition.Number.Value,
            Offset = entry.Offset.Value,
            Timestamp = time >= 0 && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
                ? DateTimeOffset.FromUnixTimeMilliseconds(time)
                : null,
            Headers = entry.Headers.GroupBy(static header => header.Name, StringComparer.Ordinal)
                .ToDictionary(static same => same.Key, static same => TextOf(same.Last().Value), StringComparer.Ordinal),
        };
    }
}
