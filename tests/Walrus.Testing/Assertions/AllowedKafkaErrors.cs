using System.Globalization;
using System.Text.Json.Nodes;
using Walrus.Testing.Programs;

namespace Walrus.Testing;

/// <summary>The error codes that each Kafka API may return.</summary>
public static class AllowedKafkaErrors
{
    private const string TablePath = "docs/internals/formats/kafka-errors.txt";

    /// <summary>The allowed codes by API name.</summary>
    public static ILookup<string, int> ByApi { get; } = ReadTable().ToLookup(row => row.Api, row => row.Code, StringComparer.Ordinal);

    /// <summary>The nonzero error codes at all levels of a decoded response.</summary>
    public static IEnumerable<int> ErrorsIn(JsonNode? response) => response switch
    {
        JsonObject fields => fields.SelectMany(field => ErrorsIn(field.Value)),
        JsonArray items => items.SelectMany(ErrorsIn),
        JsonValue { Parent: JsonObject } value when value.GetPropertyName() == "error" && value.ToString() is not "0" and var code =>
            [int.Parse(code, CultureInfo.InvariantCulture)],
        _ => [],
    };

    /// <summary>Checks a decoded response against the table.</summary>
    /// <exception cref="InvalidDataException">The response contains a code that is not allowed.</exception>
    public static void Check(string api, JsonNode response)
    {
        if (ErrorsIn(response).Except(ByApi[api]).ToArray() is [var code, ..])
        {
            throw new InvalidDataException($"{api} returned error {code}, which {TablePath} does not allow: {response.ToJsonString()}");
        }
    }

    private static IEnumerable<(string Api, int Code)> ReadTable()
    {
        string api = "";
        IEnumerable<string> lines = File.ReadLines(RepositoryFile.PathOf(TablePath)).Where(line => !line.StartsWith('#'));
        foreach (string token in lines.SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            if (token.Split('=') is [_, var code])
            {
                yield return (api, int.Parse(code, CultureInfo.InvariantCulture));
            }
            else
            {
                api = token;
            }
        }
    }
}
