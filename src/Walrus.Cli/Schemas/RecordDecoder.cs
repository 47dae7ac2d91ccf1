using Walrus.Cli.Infrastructure;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Schemas;

namespace Walrus.Cli.Schemas;

/// <summary>
/// Decodes keys and values that were serialized with a registered schema to JSON. Data that cannot be decoded is left unchanged, and each
/// distinct error is reported once.
/// </summary>
internal sealed class RecordDecoder(CommandSession session)
{
    private const int NotesMax = 10;

    private readonly RegisteredSchemas _schemas = new(session);
    private readonly HashSet<string> _noted = new(StringComparer.Ordinal);

    public async ValueTask<EntryData> DecodeAsync(EntryData data, CancellationToken cancellationToken) => data.With(
        await DecodeAsync(data.Key, data, SchemaFrame.KeyHeader, cancellationToken),
        await DecodeAsync(data.Value, data, SchemaFrame.ValueHeader, cancellationToken));

    public async ValueTask<EntryData> DecodeKeyAsync(EntryData data, CancellationToken cancellationToken) =>
        data.With(await DecodeAsync(data.Key, data, SchemaFrame.KeyHeader, cancellationToken), data.Value);

    private async ValueTask<ReadOnlyMemory<byte>?> DecodeAsync(
        ReadOnlyMemory<byte>? bytes, EntryData record, string header, CancellationToken cancellationToken)
    {
        if (bytes is null || SchemaFrame.Find(bytes.Value, record.Headers.LastOrDefault(one => one.Key == header).Value) is not { } frame)
        {
            return bytes;
        }

        var (schema, problem) =
            await _schemas.ParseAsync(frame.Id > 0 ? new SchemaRequest(frame.Id) : new SchemaRequest(Guid: frame.Guid), cancellationToken);
        if (schema is not null && schema.TryDecode(frame.Payload, out var json, out problem))
        {
            return json;
        }

        var note = $"cannot decode a key or value with schema {(frame.Id > 0 ? frame.Id : frame.Guid)}: {problem}";
        if (_noted.Count < NotesMax && _noted.Add(note))
        {
            session.Note(note);
        }

        return bytes;
    }
}
