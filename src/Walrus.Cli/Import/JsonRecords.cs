using System.Text;
using System.Text.Json;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>Parses lines of JSON.</summary>
internal static class JsonRecords
{
    private static readonly string[] HeaderFields = ["name", "value", "value_base64"];

    private static readonly string[] RecordFields =
        ["value", "value_base64", "key", "key_base64", "headers", "timestamp", "time", "partition"];

    /// <summary>The fields in which <c>export</c>, <c>tail</c> and <c>consume</c> describe where they read a record.</summary>
    private static readonly string[] SourceFields = ["topic", "offset", "segment", "index", "count", "receipt"];

    /// <summary>Parses a record as <c>export --output json</c> writes it. Only the value is required.</summary>
    public static InputRecord ReadExported(InputLine line, InputWarnings warnings) => Read(line, root =>
    {
        if (!root.TryGetProperty("value", out _) && !root.TryGetProperty("value_base64", out _))
        {
            throw line.Invalid(
                "has no field 'value': --format json reads the output of `export --output json`; for other JSON, omit --format");
        }

        var record = new BatchRecord(BytesOf(root, "value"))
        {
            Key = BytesOf(root, "key"),
            Headers = Field(root, "headers")?.EnumerateArray().Select(HeaderOf).ToArray(),
        };

        // Fall back to "time", because exports of earlier releases have no "timestamp" field.
        var timestamp = Field(root, "timestamp")?.GetInt64() ?? Field(root, "time")?.GetDateTimeOffset().ToUnixTimeMilliseconds();
        Review(root, problem => warnings.Add(line, problem));
        var partition = Field(root, "partition")?.GetInt32();
        return partition is < 0 or >= Limits.TopicPartitionsMax
            ? throw line.Invalid($"has partition {partition}, which is not from 0 to {Limits.TopicPartitionsMax - 1}")
            : new InputRecord(line, record, partition, timestamp);
    });

    /// <summary>
    /// Takes the line as the value, and one of its fields as the key. Dots in <paramref name="path"/> select nested fields.
    /// </summary>
    public static InputRecord ReadKeyed(InputLine line, string path) => Read(line, root =>
    {
        var key = Field(root, path) ?? path.Split('.').Aggregate<string, JsonElement?>(
            root, static (parent, name) => parent is { ValueKind: JsonValueKind.Object } fields ? Field(fields, name) : null);
        var text = key is not { } found ? throw line.Invalid($"has no field '{path}' to use as the key")
            : found.ValueKind == JsonValueKind.String ? found.GetString()!
            : found.GetRawText();
        return new InputRecord(line, new BatchRecord(line.Bytes) { Key = Encoding.UTF8.GetBytes(text) });
    });

    private static void Review(JsonElement record, Action<string> warn)
    {
        ReviewFields(record, RecordFields, warn);
        foreach (var header in Field(record, "headers")?.EnumerateArray() ?? Enumerable.Empty<JsonElement>())
        {
            ReviewFields(header, HeaderFields, warn);
        }

        var timestamp = Field(record, "timestamp")?.GetInt64();
        if (timestamp is >= 1_000_000_000 and < 10_000_000_000)
        {
            warn("has a timestamp in 1970: timestamps are Unix milliseconds, not seconds");
        }
        else if (timestamp is null && Field(record, "time")?.GetDateTime().Kind == DateTimeKind.Unspecified)
        {
            warn("has a time without a zone, which is read as local time");
        }
    }

    private static void ReviewFields(JsonElement parent, string[] known, Action<string> warn)
    {
        var isExported = parent.TryGetProperty("offset", out _);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var field in parent.EnumerateObject())
        {
            if (!known.Contains(field.Name) && !(isExported && SourceFields.Contains(field.Name)))
            {
                warn($"has the unknown field '{field.Name}', which is not imported: to store whole lines, omit --format json");
            }
            else if (field.Value.ValueKind != JsonValueKind.Null && !seen.Add(field.Name.Replace("_base64", "", StringComparison.Ordinal)))
            {
                warn($"has two values for '{field.Name}', and only one is imported");
            }
        }
    }

    private static InputRecord Read(InputLine line, Func<JsonElement, InputRecord> read)
    {
        try
        {
            using var json = JsonDocument.Parse(line.Bytes);
            return json.RootElement.ValueKind == JsonValueKind.Object
                ? read(json.RootElement)
                : throw line.Invalid("is not a JSON object: write one object per line");
        }
        catch (JsonException fault)
        {
            throw line.Invalid($"is not valid JSON at byte {fault.BytePositionInLine + 1}: write one object per line");
        }
        catch (Exception fault) when (fault is InvalidOperationException or FormatException)
        {
            throw line.Invalid($"has a field of the wrong type: {fault.Message}");
        }
    }

    private static KeyValuePair<string, ReadOnlyMemory<byte>?> HeaderOf(JsonElement header) =>
        new(Field(header, "name")?.GetString() ?? throw new FormatException("a header has no name"), BytesOf(header, "value"));

    private static ReadOnlyMemory<byte>? BytesOf(JsonElement parent, string name) =>
        Field(parent, name) is { } text ? Encoding.UTF8.GetBytes(text.GetString()!)
        : Field(parent, name + "_base64") is { } binary ? binary.GetBytesFromBase64()
        : default(ReadOnlyMemory<byte>?);

    private static JsonElement? Field(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var field) && field.ValueKind != JsonValueKind.Null ? field : null;
}
