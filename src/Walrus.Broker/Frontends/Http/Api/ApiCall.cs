using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Primitives;
using Walrus.Broker.Results;
using Walrus.Broker.Security;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>A question to the API.</summary>
internal sealed record ApiCall
{
    /// <summary>Such as <c>GET</c>.</summary>
    public required string Method { get; init; }

    /// <summary>The parts of the path behind <c>/api/v1/</c>, each as it was meant: a name may hold a slash.</summary>
    public required string[] Path { get; init; }

    /// <summary>What stands behind the question mark.</summary>
    public required IReadOnlyDictionary<string, StringValues> Query { get; init; }

    /// <summary>By which client.</summary>
    public required ClientSession Session { get; init; }

    /// <summary>What it has sent.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>Cancelled when the client has left.</summary>
    public CancellationToken Left { get; init; }

    /// <summary>A word of the query; null when it is not there, or empty.</summary>
    public string? Word(string name) => Query.TryGetValue(name, out StringValues values) && values.ToString() is { Length: > 0 } word ? word : null;

    /// <summary>A number of the query, kept within its bounds; <paramref name="fallback"/> when there is none.</summary>
    /// <exception cref="ApiException">It is no number.</exception>
    public int Number(string name, int fallback, int min, int max) =>
        Word(name) is not { } word ? fallback
        : long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) ? (int)Math.Clamp(number, min, max)
        : throw new ApiException(400, $"{name}: '{word}' is not a whole number");

    /// <summary>The body as a document.</summary>
    /// <exception cref="ApiException">It is none of that kind.</exception>
    public T Read<T>(JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(Body.Span, type) ?? throw new ApiException(400, "the body is empty");
        }
        catch (JsonException wrong)
        {
            throw new ApiException(400, $"the body: {wrong.Message.ReplaceLineEndings(" ")}");
        }
    }
}

/// <summary>An answer of the API: always JSON.</summary>
/// <param name="Status">Of HTTP.</param>
/// <param name="Body">UTF-8, on one line.</param>
internal readonly record struct ApiResponse(int Status, ReadOnlyMemory<byte> Body)
{
    /// <summary>All went well, and there is nothing to say.</summary>
    public static ApiResponse Done { get; } = new(200, "{}"u8.ToArray());

    /// <summary>A document.</summary>
    public static ApiResponse Of<T>(T document, JsonTypeInfo<T> type) => new(200, JsonSerializer.SerializeToUtf8Bytes(document, type));

    /// <summary><c>{"error": …}</c></summary>
    public static ApiResponse Error(int status, string text) => new(status, JsonSerializer.SerializeToUtf8Bytes(new ErrorDocument(text), ApiJson.Plain.ErrorDocument));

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
}

/// <summary>A question that cannot be answered: the message says why, and is the answer.</summary>
internal sealed class ApiException(int status, string message) : Exception(message)
{
    /// <summary>Of HTTP.</summary>
    public int Status => status;
}
