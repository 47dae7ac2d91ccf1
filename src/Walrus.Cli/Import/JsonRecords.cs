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
    public static InputRecord ReadExported(InputLine line) => Read(line, root =>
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
        var timestamp = Field(root, "timestamp")?.GetInt64() ?? TimeOf(root)?.ToUnixTimeMilliseconds();
        Check(line, root);
        var partition = Field(root, "partition")?.GetInt32();
        return partition is < 0 or >= PartitionNumber.PartitionsMax
            ? throw line.Invalid($"has partition {partition}, which is not from 0 to {PartitionNumber.PartitionsMax - 1}")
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

    /// <summary>A time without a zone is UTC.</summary>
    private static DateTimeOffset? TimeOf(JsonElement record) => Field(record, "time") switch
    {
        null => null,
        { } time when time.GetDateTime() is { Kind: DateTimeKind.Unspecified } unzoned => new DateTimeOffset(unzoned, TimeSpan.Zero),
        { } time => time.GetDateTimeOffset(),
    };

    /// <summary>Rejects a record that would be stored incompletely, or with a wrong time.</summary>
    private static void Check(InputLine line, JsonElement record)
    {
        CheckFields(line, record, RecordFields);
        foreach (var header in Field(record, "headers")?.EnumerateArray() ?? Enumerable.Empty<JsonElement>())
        {
            CheckFields(line, header, HeaderFields);
        }

        if (!IsExported(record) && Field(record, "timestamp")?.GetInt64() is >= 1_000_000_000 and < 10_000_000_000)
        {
            throw line.Invalid("has a timestamp in 1970: write Unix milliseconds, not seconds, or use the field 'time'");
        }
    }

    private static bool IsExported(JsonElement record) => record.TryGetProperty("offset", out _);

    private static void CheckFields(InputLine line, JsonElement parent, string[] known)
    {
        var isExported = IsExported(parent);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var field in parent.EnumerateObject())
        {
            if (!known.Contains(field.Name) && !(isExported && SourceFields.Contains(field.Name)))
            {
                throw line.Invalid($"has the unknown field '{field.Name}': remove it, or omit --format json to store whole objects");
            }

            if (field.Value.ValueKind != JsonValueKind.Null && !seen.Add(field.Name.Replace("_base64", "", StringComparison.Ordinal)))
            {
                throw line.Invalid($"has two values for '{field.Name}': remove one");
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
