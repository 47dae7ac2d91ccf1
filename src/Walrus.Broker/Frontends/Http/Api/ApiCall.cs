using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Primitives;
using Walrus.Broker.Memory;
using Walrus.Broker.Results;
using Walrus.Broker.Security;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>A request to the HTTP API.</summary>
internal sealed record ApiCall
{
    public required string Method { get; init; }

    /// <summary>The URL-decoded path segments after <c>/api/v1/</c>. A segment can contain a slash.</summary>
    public required string[] Path { get; init; }

    public required IReadOnlyDictionary<string, StringValues> Query { get; init; }

    public required ClientSession Session { get; init; }

    public required HttpMemory Memory { get; init; }

    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>Cancelled when the client disconnects.</summary>
    public CancellationToken Left { get; init; }

    /// <summary>Cancelled when the node begins to stop. Ends long polls.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>Describes ignored input and side effects, for the response.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Returns a query parameter, or null if it is missing or empty.</summary>
    public string? Parameter(string name) =>
        Query.TryGetValue(name, out StringValues values) && values.ToString() is { Length: > 0 } word ? word : null;

    /// <summary>Returns an integer query parameter clamped to the range, or <paramref name="fallback"/> if it is missing.</summary>
    /// <exception cref="ApiException">The value is not an integer.</exception>
    public int Number(string name, int fallback, int min, int max) =>
        Parameter(name) is not { } word ? fallback
        : long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? (int)Math.Clamp(number, min, max)
        : throw new ApiException(400, $"{name}: '{word}' is not a whole number");

    /// <summary>Deserializes the JSON body, and adds its unknown fields to <see cref="Warnings"/>.</summary>
    /// <exception cref="ApiException">The body is not a valid document of this type.</exception>
    public T Read<T>(JsonTypeInfo<T> type)
    {
        try
        {
            T document = JsonSerializer.Deserialize(Body.Span, type) ?? throw new ApiException(400, "the body is empty");
            Warnings.AddRange(UnknownFields.Describe(Body, type));
            return document;
        }
        catch (JsonException wrong)
        {
            throw new ApiException(400, $"invalid request body: {wrong.Message.ReplaceLineEndings(" ")}");
        }
    }
}

/// <summary>An HTTP status and a UTF-8 JSON body. The body has no line breaks, so it can be sent as a server-sent event.</summary>
internal readonly record struct ApiResponse(int Status, MeasuredBytes Content)
{
    public ApiResponse(int status, ReadOnlyMemory<byte> body)
        : this(status, new MeasuredBytes(body))
    {
    }

    /// <summary>Status 200 with an empty JSON object.</summary>
    public static ApiResponse Done { get; } = new(200, "{}"u8.ToArray());

    public ReadOnlyMemory<byte> Body => Content.Bytes;

    public static ApiResponse Of<T>(T document, JsonTypeInfo<T> type) => new(200, MeasuredBytes.OfJson(document, type));

    public static ApiResponse Error(int status, string text) =>
        new(status, JsonSerializer.SerializeToUtf8Bytes(new ErrorDocument(text), ApiJson.Plain.ErrorDocument));

    /// <summary>Encodes an error with its HTTP status, and null as success.</summary>
    public static ApiResponse Of(BrokerError? error) => error is null ? Done : Error(StatusOf(error), error.Message);

    public static int StatusOf(BrokerError error) => error.Code switch
    {
        BrokerErrorCode.Unauthenticated => 401,
        BrokerErrorCode.Forbidden => 403,
        BrokerErrorCode.NotFound => 404,
        BrokerErrorCode.Unavailable => 503,
        BrokerErrorCode.OutcomeUnknown => 504,
        _ => 400,
    };

    /// <summary>Adds the field <c>warnings</c> to the body, unless there are none.</summary>
    public ApiResponse WithWarnings(IReadOnlyList<string> warnings)
    {
        if (warnings.Count == 0)
        {
            return this;
        }

        JsonObject body = JsonNode.Parse(Body.Span)!.AsObject();
        body["warnings"] = new JsonArray([.. warnings.Select(static warning => JsonValue.Create(warning))]);
        return this with { Content = MeasuredBytes.OfJson(body, ApiJson.Plain.JsonObject) };
    }
}

/// <summary>Aborts an API request with an HTTP status. The message is returned to the client.</summary>
internal sealed class ApiException(int status, string message) : Exception(message)
{
    public int Status => status;
}
