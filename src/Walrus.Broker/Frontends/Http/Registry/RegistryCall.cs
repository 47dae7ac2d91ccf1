using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Http.Registry;

/// <summary>The body of any schema registry request. Each route uses only some of the fields.</summary>
internal sealed class RegistryBody
{
    public string? Schema { get; set; }

    public string? SchemaType { get; set; }

    public IReadOnlyList<RegistryReference?>? References { get; set; }

    public int? Id { get; set; }

    public int? Version { get; set; }

    public Guid? Guid { get; set; }

    public string? Compatibility { get; set; }

    public bool? Normalize { get; set; }

    public string? Mode { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }
}

/// <summary>A reference to another schema, as sent in a request. Version -1 means the latest version.</summary>
internal sealed record RegistryReference(string? Name, string? Subject, int Version);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(RegistryBody))]
internal sealed partial class RegistryJson : JsonSerializerContext;

/// <summary>Decodes the parameters and bodies of the REST API.</summary>
internal static class RegistryCall
{
    /// <summary>
    /// Request fields for features of Confluent's registry that Walrus does not support. These features change what clients do, so ignoring
    /// the fields would be unsafe.
    /// </summary>
    private static readonly string[] Unsupported =
    [
        "metadata", "ruleSet", "schemaTagsToAdd", "schemaTagsToRemove", "alias", "compatibilityGroup", "defaultMetadata",
        "overrideMetadata", "defaultRuleSet", "overrideRuleSet",
    ];

    /// <summary>The .NET client sends <c>True</c> and <c>False</c>.</summary>
    public static bool Flag(this ApiCall call, string name) =>
        string.Equals(call.Parameter(name), "true", StringComparison.OrdinalIgnoreCase);

    /// <summary>Applies the parameters <c>offset</c> and <c>limit</c>.</summary>
    public static IEnumerable<T> Page<T>(this ApiCall call, IEnumerable<T> items) =>
        items.Skip(call.Number("offset", 0, 0, int.MaxValue))
            .Take(call.Number("limit", -1, -1, int.MaxValue) is >= 0 and var limit ? limit : int.MaxValue);

    /// <summary>Parses a version number. The value is null for the latest version.</summary>
    public static Result<int?> VersionOf(string word) =>
        word == "-1" || word.Equals("latest", StringComparison.OrdinalIgnoreCase) ? (int?)null
        : int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number > 0 ? number
        : BrokerError.Of(RegistryError.InvalidVersion, $"'{word}' is not a valid version: use a positive integer or 'latest'");

    public static Result<RegistryBody> ReadBody(this ApiCall call)
    {
        RegistryBody body = (call with { Body = call.Body.Span is [0xEF, 0xBB, 0xBF, ..] ? call.Body[3..] : call.Body })
            .Read(RegistryJson.Default.RegistryBody);
        return Unsupported.FirstOrDefault(IsSet) is { } field
            ? BrokerError.Of(RegistryError.NotPermitted, $"\"{field}\" is not supported by this registry: remove it from the request")
            : body;

        bool IsSet(string name) => body.Others is { } others && others.TryGetValue(name, out JsonElement value) && !IsEmpty(value);
    }

    /// <summary>Returns the schema in a request body. Fails if the client may not read one of the schemas that it references.</summary>
    public static Result<SchemaContent> ContentIn(this RegistryBody body, SchemaTable table, SchemaAccess access) => access.Resolve(
        table,
        body.SchemaType is "" ? null : body.SchemaType,
        body.Schema ?? "",
        (body.References ?? []).Select(static sent => (sent?.Name, sent?.Subject, sent?.Version)));

    private static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(static property => IsEmpty(property.Value)),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        _ => value.ValueKind == JsonValueKind.Null,
    };
}
