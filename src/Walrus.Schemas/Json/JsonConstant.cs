using System.Globalization;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>One value of an <c>enum</c> or <c>const</c>.</summary>
internal sealed class JsonConstant
{
    private readonly double _size;

    public JsonConstant(JsonElement value)
    {
        Number = value.ValueKind == JsonValueKind.Number ? DecimalOf(value) : null;
        Text = Number?.ToString("G29", CultureInfo.InvariantCulture) ?? JsonText.Write(into => JsonText.Copy(value, into, sorts: true));
        (Kind, _size) = value.ValueKind switch
        {
            JsonValueKind.Number => (double.IsInteger(value.GetDouble()) ? JsonKinds.Integer : JsonKinds.Fraction, value.GetDouble()),
            JsonValueKind.String => (JsonKinds.String, value.GetString()!.EnumerateRunes().Count()),
            JsonValueKind.Array => (JsonKinds.Array, value.GetArrayLength()),
            JsonValueKind.Object => (JsonKinds.Object, value.GetPropertyCount()),
            JsonValueKind.Null => (JsonKinds.Null, 0),
            _ => (JsonKinds.Boolean, 0),
        };
    }

    /// <summary>The canonical JSON text.</summary>
    public string Text { get; }

    public JsonKinds Kind { get; }

    public decimal? Number { get; }

    /// <summary>Whether the value, or its length or count, is within a bound that applies to its type.</summary>
    public bool IsWithin(JsonBound bound) => (bound with { Value = _size, IsExclusive = false }).Implies(bound, isInteger: false);

    /// <summary>Returns null if the number is too large, or so small that a decimal would round it.</summary>
    private static decimal? DecimalOf(JsonElement value) => value.TryGetDecimal(out decimal number)
        && double.Parse(number.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture) == value.GetDouble()
            ? number
            : null;
}
