namespace Walrus.Schemas;

/// <summary>The kinds of JSON values. A <c>number</c> is an integer or a fraction.</summary>
[Flags]
internal enum JsonKinds
{
    None = 0,
    Object = 1,
    Array = 2,
    String = 4,
    Fraction = 8,
    Integer = 16,
    Boolean = 32,
    Null = 64,
    Number = Integer | Fraction,
    All = Object | Array | String | Number | Boolean | Null,
}

/// <summary>A lower or upper limit of a number, a length or a count.</summary>
/// <param name="Keyword">The inclusive keyword, such as <c>minimum</c> or <c>maxLength</c>.</param>
/// <param name="Kinds">The JSON types that the limit applies to.</param>
/// <param name="Value">The limit.</param>
/// <param name="IsExclusive">Whether the limit itself is rejected.</param>
internal sealed record JsonBound(string Keyword, JsonKinds Kinds, double Value, bool IsExclusive = false)
{
    public bool IsLower => Keyword.StartsWith("min", StringComparison.Ordinal);

    /// <summary>Whether each value within this bound is also within <paramref name="other"/>.</summary>
    public bool Implies(JsonBound other, bool isInteger) => Keyword == other.Keyword && (isInteger
        ? (IsLower ? Whole >= other.Whole : Whole <= other.Whole)
        : (IsLower ? Value > other.Value : Value < other.Value) || (Value == other.Value && (IsExclusive || !other.IsExclusive)));

    /// <summary>The smallest integer that a lower bound allows, or the largest integer that an upper bound allows.</summary>
    private double Whole => (IsLower, IsExclusive) switch
    {
        (true, true) => Math.Floor(Value) + 1,
        (true, false) => Math.Ceiling(Value),
        (false, true) => Math.Ceiling(Value) - 1,
        _ => Math.Floor(Value),
    };
}

/// <summary>The parsed keywords of one JSON schema object, in a form that is the same for all JSON Schema drafts.</summary>
internal sealed class JsonRules
{
    /// <summary>The estimated memory of one instance.</summary>
    public const int Bytes = 768;

    /// <summary>The start of the key in <see cref="Subschemas"/> of a dependent schema. The property's name follows.</summary>
    public const string DependentPrefix = "dependentSchemas.";

    /// <summary>The allowed JSON types. <see cref="JsonKinds.None"/> for the boolean schema <c>false</c>, which allows no value.</summary>
    public JsonKinds Kinds { get; set; } = JsonKinds.All;

    /// <summary>The values of <c>enum</c> or <c>const</c> by canonical text. Null if the schema has neither keyword.</summary>
    public Dictionary<string, JsonConstant>? Values { get; set; }

    public List<JsonBound> Bounds { get; } = [];

    public decimal? MultipleOf { get; set; }

    public double MinContains { get; set; } = 1;

    public double? MaxContains { get; set; }

    public bool HasDefault { get; set; }

    /// <summary>Applies only to values that are encoded, and not to compatibility.</summary>
    public string? Format { get; set; }

    public Dictionary<string, JsonRules> Properties { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, JsonRules> PatternProperties { get; } = new(StringComparer.Ordinal);

    public JsonRules? AdditionalProperties { get; set; }

    /// <summary>
    /// The required properties. <c>Name</c> is always required if <c>If</c> is null, and otherwise only when the property <c>If</c> is
    /// present.
    /// </summary>
    public HashSet<(string? If, string Name)> Required { get; } = [];

    public List<JsonRules> PrefixItems { get; } = [];

    /// <summary>The rules of the items after <see cref="PrefixItems"/>.</summary>
    public JsonRules? Items { get; set; }

    public JsonRules? UnevaluatedProperties { get; set; }

    public JsonRules? UnevaluatedItems { get; set; }

    /// <summary>The members of <c>allOf</c>, and the target of <c>$ref</c>.</summary>
    public List<JsonRules> All { get; } = [];

    /// <summary>The alternatives of the schema's <c>anyOf</c> and <c>oneOf</c> keywords, one array per keyword.</summary>
    public List<JsonRules[]> Choices { get; } = [];

    /// <summary>The element of <see cref="Choices"/> that comes from <c>oneOf</c>.</summary>
    public JsonRules[]? OneOf { get; set; }

    /// <summary>Other keywords that hold a schema, such as <c>not</c> and <c>contains</c>.</summary>
    public Dictionary<string, (JsonKinds Kinds, JsonRules Rules)> Subschemas { get; } = new(StringComparer.Ordinal);

    /// <summary>Keywords that are only compared for equality, such as <c>pattern</c>, with their JSON text.</summary>
    public HashSet<(JsonKinds Kinds, string Text)> Literals { get; } = [];

    /// <summary>Returns <c>unevaluatedProperties</c> for an object, and <c>unevaluatedItems</c> for an array.</summary>
    public JsonRules? Unevaluated(JsonKinds kind) => kind == JsonKinds.Object ? UnevaluatedProperties : UnevaluatedItems;

    public JsonRules? Subschema(string keyword) => Subschemas.GetValueOrDefault(keyword).Rules;
}
