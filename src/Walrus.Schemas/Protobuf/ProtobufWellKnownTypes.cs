using System.Numerics;
using System.Text.Json;
using static Walrus.Schemas.JsonScalars;

namespace Walrus.Schemas;

/// <summary>The short JSON forms of timestamps, durations, wrappers and Confluent's decimals.</summary>
internal static class ProtobufWellKnownTypes
{
    private const string Timestamp = "google.protobuf.Timestamp";
    private const string Duration = "google.protobuf.Duration";
    private const string Decimal = "confluent.type.Decimal";

    /// <summary>Converts a short form to an object of the message's fields. Returns null for any other value.</summary>
    public static JsonElement? Expand(ProtoMessage message, JsonElement value)
    {
        if (value.ValueKind is JsonValueKind.Object or JsonValueKind.Null)
        {
            return null;
        }

        string? fields = (message.FullName, TextOf(value)) switch
        {
            (Timestamp, { } text) when UnixNanoseconds(text, hasZone: true) is { } total =>
                Seconds(total, ((total % NanosecondsPerSecond) + NanosecondsPerSecond) % NanosecondsPerSecond),
            (Duration, [.. var text, 's']) when Scaled(text, scale: 9) is { } total => Seconds(total, total % NanosecondsPerSecond),
            (Decimal, { } text) => DecimalOf(text),
            _ when message is { File.Package: "google.protobuf", Fields: [{ Name: "value" }] } && value.ValueKind != JsonValueKind.Array =>
                $$"""{"value":{{value.GetRawText()}}}""",
            _ => null,
        };
        return fields is null ? null : JsonElement.Parse(fields);
    }

    /// <summary>Describes the JSON values that a message accepts.</summary>
    public static string Describe(ProtoMessage message) => message.FullName switch
    {
        Timestamp => "a time such as \"2026-01-31T12:00:00Z\"",
        Duration => "a duration such as \"1.5s\"",
        Decimal => "a decimal such as 19.90",
        var name => $"an object of type {name}",
    };

    private static string Seconds(BigInteger total, BigInteger nanos) =>
        FormattableString.Invariant($$"""{"seconds":{{(total - nanos) / NanosecondsPerSecond}},"nanos":{{nanos}}}""");

    private static string? DecimalOf(string text)
    {
        int scale = text.Split('.').ElementAtOrDefault(1)?.Length ?? 0;
        return Scaled(text, scale)?.ToByteArray(isUnsigned: false, isBigEndian: true) is { } bytes
            ? $$"""{"value":"{{Convert.ToBase64String(bytes)}}","scale":{{scale}}}"""
            : null;
    }
}
