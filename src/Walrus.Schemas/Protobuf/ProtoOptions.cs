namespace Walrus.Schemas;

/// <summary>The options of one declaration. They arrive as text or as bytes, and are interpreted once all types are known.</summary>
internal sealed class ProtoOptions
{
    public List<OptionSyntax> Syntax { get; set; } = [];

    public ReadOnlyMemory<byte> Encoded { get; init; }

    /// <summary>The interpreted options, ordered by field number. Empty in imported files.</summary>
    public List<OptionValue> Values { get; set; } = [];

    /// <summary>Whether the text sets the standard option <paramref name="name"/> to true.</summary>
    public bool Enables(string name) => Syntax.Exists(
        option => option.IsStandard(name) && string.Equals(option.Scalar?.Text, "true", StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the value that the text gives to a standard feature of editions, or null.</summary>
    public string? FindFeature(string name) => Syntax.Where(static option => option.IsStandard("features"))
        .SelectMany(static features => features.Members).LastOrDefault(feature => feature.IsStandard(name))
        ?.Scalar?.Text.ToUpperInvariant();
}

/// <summary>How an option's value was written.</summary>
internal enum OptionForm
{
    /// <summary><c>a = 1</c> or <c>a = { b: 1 }</c>.</summary>
    Whole,

    /// <summary>The <c>a</c> of <c>a.b = 1</c>, which other assignments can add to.</summary>
    Path,

    /// <summary>One value of <c>a: [1, 2]</c>.</summary>
    ListElement,
}

/// <summary>An assignment as written. Its value is <see cref="Scalar"/>, or else a message of <see cref="Members"/>.</summary>
internal sealed record OptionSyntax(string Name, bool IsExtension, int Line)
{
    public OptionForm Form { get; init; }

    public ProtoToken? Scalar { get; init; }

    public IReadOnlyList<OptionSyntax> Members { get; init; } = [];

    /// <summary>Whether the value is <c>{}</c>. The value <c>{ a: [] }</c> has no members either.</summary>
    public bool IsEmptyBlock { get; init; }

    public bool IsStandard(string name) => !IsExtension && Name == name;

    public SchemaException Error(string problem) => new($"line {Line}: the option '{Name}' {problem}");
}

/// <summary>One value of an option or of a field inside an option. A message has <paramref name="Members"/>.</summary>
internal sealed record OptionValue(ProtoField Field, WireValue Scalar, IReadOnlyList<OptionValue> Members, OptionForm Form = default)
{
    /// <summary>Whether the value means the same as its absence, so that protoc omits it from a descriptor.</summary>
    public bool IsImplicit => Field.HasImplicitPresence && Scalar is { Bits: 0, Bytes.IsEmpty: true };

    public bool IsFeatureSet => Field is { Name: "features", Extendee: null };

    /// <summary>Orders values by field number at every depth, and joins the messages of a field that are parts of one value.</summary>
    public static List<OptionValue> Merge(IEnumerable<OptionValue> values, Func<OptionValue, bool> isPart) =>
    [
        .. values.Index()
            .GroupBy(one => (one.Item.Field, one.Item.Field.Message is not null && isPart(one.Item) ? -1 : one.Index), one => one.Item)
            .Select(parts => parts.Key.Field.Message is null
                ? parts.First()
                : parts.First() with { Members = Merge(parts.SelectMany(static part => part.Members), isPart) })
            .OrderBy(static value => value.Field.Number),
    ];
}
