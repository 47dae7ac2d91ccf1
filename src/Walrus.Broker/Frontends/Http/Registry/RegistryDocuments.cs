using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Memory;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Http.Registry;

/// <summary>Encodes the responses of the REST API.</summary>
internal static class RegistryDocuments
{
    public const string ContentType = "application/vnd.schemaregistry.v1+json";

    /// <summary>
    /// Relaxed JSON escaping, which keeps the schemas in responses readable. It is safe because the content type and <c>nosniff</c> stop
    /// browsers from executing a response.
    /// </summary>
    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonTypeInfo<string> LongText = SegmentedStringConverter.Apply(ApiJson.Plain.String);

    public static ApiResponse Encode(Result<JsonNode> result) =>
        result.Error is { } error ? Error((int)CodeOf(error), error.Message) : Encode(200, result.Value);

    /// <summary>Encodes an error. <paramref name="code"/> is an HTTP status or a <see cref="RegistryError"/>.</summary>
    public static ApiResponse Error(int code, string message) =>
        Encode(code < 1000 ? code : code / 100, new JsonObject { ["error_code"] = code, ["message"] = message });

    public static JsonNode List(IEnumerable<JsonNode> items) => new JsonArray([.. items]);

    public static JsonNode List(IEnumerable<int> numbers) => List(numbers.Select(static number => (JsonNode)number));

    public static JsonNode List(IEnumerable<string> names) => List(names.Select(static name => (JsonNode)name));

    public static JsonNode Of(SubjectVersion at) => new JsonObject { ["subject"] = at.Subject, ["version"] = at.Version };

    /// <summary>
    /// Encodes a schema, with its subject and version if <paramref name="at"/> is set. If <paramref name="text"/> is set, it is returned
    /// instead of the stored schema text.
    /// </summary>
    public static JsonNode Of(StoredSchema schema, SubjectVersion? at, string? text = null)
    {
        JsonNode document = at is { } version ? Of(version) : new JsonObject();
        document["id"] = schema.Id;
        document["guid"] = schema.Guid.ToString();
        if (schema.Content.Type != SchemaType.Avro)
        {
            document["schemaType"] = SchemaQueries.WordOf(schema.Content.Type);
        }

        if (!schema.Content.References.IsEmpty)
        {
            document["references"] = List(schema.Content.References.Select(static JsonNode (one) =>
                new JsonObject { ["name"] = one.Name, ["subject"] = one.Target.Subject, ["version"] = one.Target.Version }));
        }

        document["schema"] = JsonValue.Create(text ?? schema.Content.Text, LongText);
        return document;
    }

    /// <summary>
    /// Encodes compatibility settings. <paramref name="levelField"/> is the JSON name of the compatibility level, which differs between the
    /// responses to GET and PUT.
    /// </summary>
    public static JsonNode Of(SchemaSettings settings, string levelField)
    {
        JsonObject document = [];
        if (settings.Normalizes is { } normalizes)
        {
            document["normalize"] = normalizes;
        }

        if (settings.Level is { } level)
        {
            document[levelField] = SchemaQueries.WordOf(level);
        }

        return document;
    }

    public static JsonNode Of(SchemaMode mode) => new JsonObject { ["mode"] = SchemaQueries.WordOf(mode) };

    private static ApiResponse Encode(int status, JsonNode document) => new(status, new MeasuredBytes(output =>
    {
        using Utf8JsonWriter writer = new(output, Readable);
        document.WriteTo(writer);
    }));

    private static RegistryError CodeOf(BrokerError error) => error.RegistryCode ?? error.Code switch
    {
        BrokerErrorCode.Unauthenticated => RegistryError.Unauthenticated,
        BrokerErrorCode.Forbidden => RegistryError.Forbidden,
        BrokerErrorCode.Unavailable or BrokerErrorCode.OutcomeUnknown => RegistryError.Timeout,
        _ => error.Rejection == MetadataError.TooManySchemas ? RegistryError.TooLarge : RegistryError.NotPermitted,
    };
}
