using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Walrus.Protocol;

/// <summary>Searches bytes that may be JSON.</summary>
internal static partial class JsonSearch
{
    [GeneratedRegex(@"\\(u[0-9A-Fa-f]{4}|[""\\/nrt])", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Escape { get; }

    /// <summary>Whether the bytes have JSON escapes, and contain the text once those are replaced.</summary>
    public static bool ContainsEscaped(ReadOnlySpan<byte> bytes, string text) => bytes.Contains((byte)'\\')
        && Escape.Replace(Encoding.UTF8.GetString(bytes), static one => Regex.Unescape(one.Value)).Contains(text, StringComparison.Ordinal);

    /// <summary>Whether the bytes are JSON that satisfies all conditions. A path through an array matches any of its items.</summary>
    public static bool HasFields(ReadOnlyMemory<byte> bytes, IReadOnlyList<NamedCondition> conditions)
    {
        bytes = bytes.Span.StartsWith(Encoding.UTF8.Preamble) ? bytes[Encoding.UTF8.Preamble.Length..] : bytes;
        if (bytes.Span.TrimStart(" \t\r\n"u8) is not [(byte)'{' or (byte)'[' or (byte)'"', ..])
        {
            return false;
        }

        try
        {
            // Disposing a large document would leave a buffer of its size in the array pool, for each thread.
            JsonDocument json = JsonDocument.Parse(bytes, new JsonDocumentOptions { MaxDepth = SchemaLimits.DepthMax });
            using JsonDocument? pooled = bytes.Length <= BytePool.RetainedBytesMax ? json : null;
            return conditions.All(condition => Has(json.RootElement, StepsOf(condition.Name), condition.Value));
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private static string[] StepsOf(string path)
    {
        string[] steps = path.Split(['.', '[', ']'], StringSplitOptions.RemoveEmptyEntries);
        return steps is ["$", .. var rest] ? rest : steps;
    }

    private static bool Has(JsonElement at, string[] path, string? wanted) => (at.ValueKind, path) switch
    {
        (_, []) when wanted is null || IsEqual(at, wanted) => true,
        (JsonValueKind.Array, [var step, ..]) when int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out int index) =>
            index < at.GetArrayLength() && Has(at[index], path[1..], wanted),
        (JsonValueKind.Array, _) => at.EnumerateArray().Any(item => Has(item, path, wanted)),

        // A property's name can contain dots.
        (JsonValueKind.Object, _) => Enumerable.Range(1, Math.Min(path.Length, 8)).Any(steps =>
            at.TryGetProperty(string.Join('.', path[..steps]), out JsonElement member) && Has(member, path[steps..], wanted)),
        _ => false,
    };

    private static bool IsEqual(JsonElement value, string wanted) => value.GetRawText() == wanted || value.ValueKind switch
    {
        JsonValueKind.String => value.ValueEquals(wanted)
            || (InstantOf(wanted) is { } instant && instant == InstantOf(value.GetString()))
            || (SecondsOf(wanted) is { } seconds && seconds == SecondsOf(value.GetString())),
        JsonValueKind.Number => value.TryGetDecimal(out decimal number)
            && decimal.TryParse(wanted, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal other) && number == other,
        _ => false,
    };

    /// <summary>Parses a Protobuf duration with decimals, which has several spellings, such as <c>1.5s</c> and <c>1.500s</c>.</summary>
    private static decimal? SecondsOf(string? text) => text is [.. var number, 's'] && number.Contains('.')
        && decimal.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal value)
            ? value
            : null;

    private static (DateTimeOffset Whole, int Nanoseconds)? InstantOf(string? text) =>
        TimeText.Parse(text ?? "") is { IsStandard: true } time ? (time.Whole, time.Nanoseconds ?? 0) : null;
}
