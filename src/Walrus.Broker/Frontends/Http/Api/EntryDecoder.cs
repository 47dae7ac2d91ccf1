using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Schemas;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>A key or value with a schema: its UTF-8 JSON, or the reason why it cannot be decoded.</summary>
internal sealed record DecodedBytes(int? SchemaId, SchemaType? Type, ReadOnlyMemory<byte>? Json, string? Problem);

/// <summary>A record's decoded key and value. Each is null if it carries no schema ID or GUID.</summary>
internal readonly record struct DecodedEntry(DecodedBytes? Key, DecodedBytes? Value);

/// <summary>
/// Decodes the records of one request. It uses this node's copy of the schema registry, so records stay readable during an outage.
/// </summary>
internal sealed class EntryDecoder(SchemaTable table, SchemaAccess access)
{
    private readonly Dictionary<int, Result<Schema>> _parsed = [];

    public DecodedEntry Decode(Entry entry) => table.Schemas.IsEmpty ? default : new(
        entry.Key is { } key ? Decode(key, entry, SchemaFrame.KeyHeader) : null,
        entry.IsTombstone ? null : Decode(entry.Value, entry, SchemaFrame.ValueHeader));

    private DecodedBytes? Decode(ReadOnlyMemory<byte> bytes, Entry entry, string header)
    {
        if (SchemaFrame.Find(bytes, entry.Headers.LastOrDefault(one => one.Name == header).Value) is not { } frame)
        {
            return null;
        }

        if ((frame.Id > 0 ? table.Schemas.GetValueOrDefault(frame.Id) : table.Find(frame.Guid)) is not { } stored)
        {
            return new DecodedBytes(null, null, null,
                $"schema {(frame.Id > 0 ? frame.Id : frame.Guid)} was not found in this node's schema registry");
        }

        if (!_parsed.TryGetValue(stored.Id, out Result<Schema> schema))
        {
            _parsed[stored.Id] = schema = access.AuthorizeRead(table, stored.Id) ?? table.Parse(stored.Content);
        }

        return schema.Error is { } error ? new DecodedBytes(stored.Id, null, null, error.Message)
            : schema.Value.TryDecode(frame.Payload, out ReadOnlyMemory<byte> json, out string? problem)
                ? new DecodedBytes(stored.Id, stored.Content.Type, json, null)
            : new DecodedBytes(stored.Id, stored.Content.Type, null, problem);
    }
}
