using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Schemas;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>A key or value with a schema: its UTF-8 JSON, or the reason why it cannot be decoded.</summary>
internal sealed record DecodedBytes(
    int? SchemaId, SchemaType? Type, ReadOnlyMemory<byte>? Json, string? Problem, string? MessageType = null)
{
    /// <summary>The forms of the JSON that a search compares. Empty unless the bytes were decoded for a search.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Searched { get; init; } = [];
}

/// <summary>A record's decoded key and value. Each is null if it carries no schema ID or GUID.</summary>
internal readonly record struct DecodedEntry(DecodedBytes? Key, DecodedBytes? Value);

/// <summary>
/// Decodes the records of one request. It uses this node's copy of the schema registry, so records stay readable during an outage.
/// </summary>
internal sealed class EntryDecoder(
    SchemaTable table, SchemaWorkspace workspace, SchemaAccess access, TopicName topic, JsonForm form = JsonForm.None)
{
    private readonly Dictionary<int, BrokerError?> _denials = [];

    public async ValueTask<DecodedEntry> DecodeAsync(Entry entry, bool isSearched, CancellationToken cancellationToken)
    {
        if (table.Schemas.IsEmpty)
        {
            return default;
        }

        SchemaFrame? key = entry.Key is { } bytes ? FrameOf(bytes, entry, isKey: true) : null;
        SchemaFrame? value = entry.IsTombstone ? null : FrameOf(entry.Value, entry, isKey: false);
        return key is null && value is null
            ? default
            : await workspace.RunAsync(() => new DecodedEntry(Decode(key, isSearched), Decode(value, isSearched)), cancellationToken);
    }

    private SchemaFrame? FrameOf(ReadOnlyMemory<byte> bytes, Entry entry, bool isKey)
    {
        ReadOnlyMemory<byte>? header = HeaderOf(isKey ? SchemaFrame.KeyHeader : SchemaFrame.ValueHeader);
        SchemaFrame? frame = SchemaFrame.Find(bytes, header);
        if (frame is not { Id: var id } || !SchemaFrame.MayBeNumber(bytes, header))
        {
            return frame;
        }

        IEnumerable<string> subjects = table.UsesOf(id).Select(static use => use.Subject);
        return SchemaFrame.IsUsedBy(subjects, topic.Value, HeaderOf(SchemaFrame.SourceTopicHeader), isKey) ? frame : null;

        ReadOnlyMemory<byte>? HeaderOf(string name) => entry.Headers.LastOrDefault(one => one.Name == name).Value;
    }

    private DecodedBytes? Decode(SchemaFrame? found, bool isSearched)
    {
        if (found is not { } frame)
        {
            return null;
        }

        if ((frame.Id > 0 ? table.Schemas.GetValueOrDefault(frame.Id) : table.Find(frame.Guid)) is not { } stored)
        {
            return new DecodedBytes(null, null, null,
                $"schema {(frame.Id > 0 ? frame.Id : frame.Guid)} was not found in this node's schema registry");
        }

        if (!_denials.TryGetValue(stored.Id, out BrokerError? denied))
        {
            _denials[stored.Id] = denied = access.AuthorizeRead(table, stored.Id);
        }

        Result<Schema> schema = denied ?? workspace.Parse(table, stored);
        return schema.Error is { } error ? new DecodedBytes(stored.Id, null, null, error.Message)
            : schema.Value.TryDecode(frame.Payload, form, out ReadOnlyMemory<byte> json, out string? problem)
                ? new DecodedBytes(stored.Id, stored.Content.Type, json, null, schema.Value.MessageTypeOf(frame.Payload))
                {
                    Searched = isSearched ? schema.Value.FormsToSearch(frame.Payload, json) : [],
                }
            : new DecodedBytes(stored.Id, stored.Content.Type, null, problem);
    }
}
