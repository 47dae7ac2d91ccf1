using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Schemas;
using Walrus.Security;

namespace Walrus.Broker.Services;

/// <summary>Selects a schema by its ID, or by its subject and version. A null version means the latest.</summary>
internal sealed record SchemaChoice(int? Id = null, string? Subject = null, int? Version = null, string? MessageType = null);

/// <summary>Encodes the JSON key and value of a record with registered schemas.</summary>
internal sealed class EntryEncoder(SchemaService schemas, SchemaAccess access)
{
    /// <summary>A part stays unchanged if it is null or has no schema. A header with an encoded part's old schema ID is removed.</summary>
    public async ValueTask<Result<BatchRecord>> EncodeAsync(BatchRecord record, SchemaChoice? keySchema, SchemaChoice? valueSchema)
    {
        if (keySchema is null && valueSchema is null)
        {
            return record;
        }

        return await schemas.ParseAsync(table => Encode(table, "key", record.Key, keySchema).Then(key =>
            Encode(table, "value", record.Value, valueSchema).Map(value =>
                record with { Key = key, Value = value, Headers = record.Headers?.Where(header => !IsOutdated(header.Key)).ToArray() })));

        bool IsOutdated(string header) =>
            (header == SchemaFrame.KeyHeader && keySchema is not null) || (header == SchemaFrame.ValueHeader && valueSchema is not null);
    }

    private Result<ReadOnlyMemory<byte>?> Encode(SchemaTable table, string part, ReadOnlyMemory<byte>? json, SchemaChoice? choice) =>
        json is null || choice is null ? json : Find(table, choice).Then(stored => schemas.Workspace.Parse(table, stored)
            .Then<ReadOnlyMemory<byte>?>(schema => schema.TryEncode(json.Value, choice.MessageType, out byte[]? payload, out string? why)
                ? new ReadOnlyMemory<byte>(SchemaFrame.Write(stored.Id, payload))
                : BrokerError.Invalid($"the {part} does not fit schema {stored.Id}: {why}")));

    private Result<StoredSchema> Find(SchemaTable table, SchemaChoice choice) => choice switch
    {
        { Id: null, Subject: { } subject } => access.Authorize(Operation.Describe, subject, "read")
            ?? table.FindVersion(subject, choice.Version, includesDeleted: false).Map(table.SchemaOf),
        { Id: { } id, Subject: null, Version: null } => table.Schemas.TryGetValue(id, out StoredSchema? stored)
            ? access.AuthorizeRead(table, id) ?? (Result<StoredSchema>)stored
            : BrokerError.Invalid($"schema {id} is not registered"),
        _ => BrokerError.Invalid("select a schema either by its id, or by its subject and optional version"),
    };
}
