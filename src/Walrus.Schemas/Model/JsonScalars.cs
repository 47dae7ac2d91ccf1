using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Walrus.Schemas;

/// <summary>Reads the JSON forms of scalars for the encoders. Each method returns null for a value that it cannot represent.</summary>
internal static partial class JsonScalars
{
    public const long NanosecondsPerSecond = 1_000_000_000;

    private const int NumberCharsMax = 400;

    [GeneratedRegex(
        @"^(?<whole>-?[0-9]+)(\.(?<fraction>[0-9]+))?([eE](?<exponent>[+-]?[0-9]{1,3}))?\z",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Number { get; }

    /// <summary>Returns the text of a number or a string.</summary>
    public static string? TextOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number ? value.GetRawText() : JsonText.AsString(value);

    /// <summary>Multiplies a decimal number by 10^<paramref name="scale"/>. The product must be an integer: nothing is rounded.</summary>
    public static BigInteger? Scaled(string? text, int scale = 0)
    {
        if (text is not { Length: <= NumberCharsMax } || Number.Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        BigInteger digits = BigInteger.Parse(parts["whole"].Value + parts["fraction"].Value, CultureInfo.InvariantCulture);
        int exponent = parts["exponent"].Success ? int.Parse(parts["exponent"].Value, CultureInfo.InvariantCulture) : 0;
        int shift = scale + exponent - parts["fraction"].Length;
        return shift >= 0 ? digits * BigInteger.Pow(10, shift) : DivideExactly(digits, BigInteger.Pow(10, -shift));
    }

    public static BigInteger? DivideExactly(BigInteger? value, BigInteger divisor) => value % divisor == 0 ? value / divisor : null;

    /// <summary>Reads what <see cref="JsonText.WriteReal"/> writes.</summary>
    public static double? Real(JsonElement value, bool isSingle)
    {
        if (value.ValueKind == JsonValueKind.Number)
        {
            return (isSingle ? value.GetSingle() : value.GetDouble()) is var real && double.IsFinite(real) ? real : null;
        }

        return JsonText.AsString(value) switch
        {
            "NaN" => double.NaN,
            "Infinity" => double.PositiveInfinity,
            "-Infinity" => double.NegativeInfinity,
            _ => null,
        };
    }

    public static byte[]? Base64(JsonElement value) =>
        value.ValueKind == JsonValueKind.String && value.TryGetBytesFromBase64(out byte[]? bytes) ? bytes : null;

    /// <summary>Converts an ISO 8601 time to Unix nanoseconds. It must have a zone if and only if <paramref name="hasZone"/>.</summary>
    public static BigInteger? UnixNanoseconds(string text, bool hasZone)
    {
        if (TimeText.Parse(text) is not { IsStandard: true } time || time.HasZone != hasZone)
        {
            return null;
        }

        return ((BigInteger)time.Whole.ToUnixTimeSeconds() * NanosecondsPerSecond) + (time.Nanoseconds ?? 0);
    }
}
