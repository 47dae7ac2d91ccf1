using System.Globalization;

namespace Walrus.Schemas;

/// <summary>Converts scalar values of options and defaults between <c>.proto</c> text and their encoding.</summary>
internal static class ProtobufScalars
{
    /// <summary>Returns the value of a hexadecimal digit, or 16 for any other character.</summary>
    public static int DigitOf(char one) => char.IsAsciiHexDigit(one) ? "0123456789abcdef".IndexOf(char.ToLowerInvariant(one)) : 16;

    /// <summary>Returns null if the token is not a value of the field's type.</summary>
    public static WireValue? Parse(ProtoToken token, ProtoField field) => field.Type is ProtoType.String or ProtoType.Bytes
        ? new WireValue(field.Number, WireType.Bytes, 0, token.ToBytes())
        : ParseNumeric(token.Text, field);

    /// <summary>Like <see cref="Parse"/>, for a number, a bool or an enum.</summary>
    public static WireValue? ParseNumeric(string text, ProtoField field)
    {
        Int128? bits = field.Type switch
        {
            ProtoType.Message or ProtoType.Group => null,
            ProtoType.Bool => text.ToLowerInvariant() switch { "true" or "t" or "1" => 1, "false" or "f" or "0" => 0, _ => null },
            ProtoType.Double => ParseReal(text) is { } real ? BitConverter.DoubleToUInt64Bits(real) : null,
            ProtoType.Float => ParseReal(text) is { } real ? BitConverter.SingleToUInt32Bits((float)real) : null,
            ProtoType.Sint32 or ProtoType.Sint64 => ParseInteger(text, field.Type) is { } number ? (number << 1) ^ (number >> 63) : null,
            ProtoType.Enum => ParseEnum(text, (ProtoEnum)field.NamedType!),
            _ => ParseInteger(text, field.Type),
        };
        return bits is null ? null : new WireValue(field.Number, ProtobufWire.WireTypeOf(field.Type), (ulong)bits.Value, default);
    }

    public static string Print(WireValue value, ProtoField field) => field.Type switch
    {
        ProtoType.String or ProtoType.Bytes => ProtobufStrings.Quote(value.Bytes.Span, field.Type),
        ProtoType.Bool => value.Bits == 0 ? "false" : "true",
        ProtoType.Float or ProtoType.Double => value.ToReal() switch
        {
            double.NaN => "nan",
            double.PositiveInfinity => "inf",
            double.NegativeInfinity => "-inf",
            var real when field.Type == ProtoType.Float => ((float)real).ToString(CultureInfo.InvariantCulture),
            var real => real.ToString(CultureInfo.InvariantCulture),
        },
        _ => (field.NamedType as ProtoEnum)?.FindValue((int)value.Bits)?.Name
            ?? value.ToInteger(field.Type).ToString(CultureInfo.InvariantCulture),
    };

    /// <summary>Returns the canonical literal of a field's default. Throws if the default is not a value of the field's type.</summary>
    public static string PrintDefault(ProtoToken token, ProtoField field) => field.Type switch
    {
        ProtoType.String => ProtobufStrings.Quote(token.ToBytes(), field.Type),
        ProtoType.Bytes => $"\"{ProtobufStrings.EscapeDefault(token.ToBytes())}\"",
        _ when (field.NamedType as ProtoEnum)?.FindValue(token.Text) is not null => token.Text,

        // The default of a message has no meaning, but stored schemas can have one.
        ProtoType.Message when token.Text.All(ProtobufLexer.IsWordCharacter) => token.Text,
        not ProtoType.Enum when Parse(token, field) is { } value => Print(value, field).ToLowerInvariant(),
        _ => throw field.Error($"the default '{token.Text}' of the field '{field.Name}' is not a value of {field.TypeText}"),
    };

    /// <summary>Parses a decimal, octal or hexadecimal integer. Returns null if it is malformed or outside the type's range.</summary>
    public static Int128? ParseInteger(ReadOnlySpan<char> text, ProtoType type)
    {
        (Int128 min, Int128 max) = RangeOf(type);
        Int128? value = text is ['-', .. var digits] ? -(Int128?)ParseMagnitude(digits) : ParseMagnitude(text);
        if (text is ['0', 'x' or 'X', ..] && value > max && value <= max - min)
        {
            return value + (2 * min); // A bit pattern of a signed type, such as 0xFFFFFFFF.
        }

        return value >= min && value <= max ? value : null;
    }

    /// <summary>Accepts a name or a number. A proto2 enum is closed, so it must declare the number.</summary>
    private static int? ParseEnum(string text, ProtoEnum type)
    {
        int? number = (type.FindValue(text) ?? type.FindValue(text.ToUpperInvariant()))?.Number ?? (int?)ParseInteger(text, ProtoType.Enum);
        return number is not null && type.File.Edition == ProtoEdition.Proto2 ? type.FindValue(number.Value)?.Number : number;
    }

    private static (Int128 Min, Int128 Max) RangeOf(ProtoType type) => type switch
    {
        ProtoType.Uint64 or ProtoType.Fixed64 => (Int128.Zero, (Int128)ulong.MaxValue),
        ProtoType.Uint32 or ProtoType.Fixed32 => (0, uint.MaxValue),
        ProtoType.Int64 or ProtoType.Sint64 or ProtoType.Sfixed64 => (long.MinValue, long.MaxValue),
        _ => (int.MinValue, int.MaxValue),
    };

    private static ulong? ParseMagnitude(ReadOnlySpan<char> text) => text switch
    {
        ['0', 'x' or 'X', _, ..] => ParseDigits(text[2..], radix: 16),
        ['0', ..] when ParseDigits(text, radix: 8) is { } octal => octal,
        _ => ulong.TryParse(text, NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out ulong value) ? value : null,
    };

    private static ulong? ParseDigits(ReadOnlySpan<char> digits, int radix)
    {
        Int128 value = 0;
        foreach (char digit in digits)
        {
            value = (value * radix) + DigitOf(digit);
            if (DigitOf(digit) >= radix || value > ulong.MaxValue)
            {
                return null;
            }
        }

        return (ulong)value;
    }

    private static double? ParseReal(string text)
    {
        const NumberStyles style = NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        const long positiveNaN = 0x7FF8_0000_0000_0000;
        bool isNegative = text.StartsWith('-');
        double? magnitude = text[(isNegative ? 1 : 0)..].ToLowerInvariant() switch
        {
            "inf" or "infinity" => double.PositiveInfinity,
            "nan" => BitConverter.Int64BitsToDouble(positiveNaN),
            var digits when ParseMagnitude(digits) is { } integer => integer,
            var digits => double.TryParse(digits.TrimEnd('f'), style, CultureInfo.InvariantCulture, out double real) ? real : null,
        };
        return isNegative ? -magnitude : magnitude;
    }
}
