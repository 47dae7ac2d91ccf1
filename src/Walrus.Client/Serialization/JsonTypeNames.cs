using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// A name of a type: a discriminator that the polymorphic type <paramref name="Base"/> lists, or a value of the header.
/// <paramref name="Contract"/> is the metadata of that base type, or null if the type's own metadata reads the value.
/// </summary>
internal sealed record JsonTypeName(string Property, string Name, Type Type, Type Base, JsonTypeInfo? Contract);

/// <summary>
/// The types that a consumer knows, by the names in records: the type discriminators that its types and their ancestors list, usually with
/// <c>[JsonDerivedType]</c>, and the <see cref="ClassNames"/> of the header. Immutable.
/// </summary>
internal sealed class JsonTypeNames
{
    private const string DefaultProperty = "$type";

    private readonly JsonTypeName[] _classes;
    private readonly string[] _properties;
    private readonly JsonReaderOptions _reading;

    private JsonTypeNames(JsonTypeName[] all, JsonTypeName[] classes, JsonReaderOptions reading)
    {
        All = all;
        _classes = classes;
        _properties = [.. all.Select(static named => named.Property).Distinct(StringComparer.Ordinal)];
        _reading = reading;
    }

    /// <summary>The discriminators that the type itself lists come first, and then those of its nearest ancestor.</summary>
    public IReadOnlyList<JsonTypeName> All { get; }

    public IReadOnlyList<JsonTypeName> Classes => _classes;

    public static JsonTypeNames Of(Type type, JsonContracts contracts)
    {
        JsonSerializerOptions json = contracts.Options;
        JsonReaderOptions reading = new()
        {
            AllowTrailingCommas = json.AllowTrailingCommas,
            CommentHandling = json.ReadCommentHandling,
            MaxDepth = json.MaxDepth,
        };
        List<(JsonTypeName Named, bool HasDiscriminator)> listed = [.. SelfAndAncestors(type).SelectMany(one => NamesIn(one, contracts))];
        JsonTypeName[] discriminators = [.. listed.Where(static one => one.HasDiscriminator).Select(static one => one.Named)];
        IEnumerable<JsonTypeName> own = ClassNames.Of(type, contracts).Select(name => ClassName(name, type));
        IEnumerable<JsonTypeName> others = listed.SelectMany(
            static one => ClassNames.Declared(one.Named.Type), static (one, name) => ClassName(name, one.Named.Type));
        return new(discriminators, [.. own, .. others], reading);

        static JsonTypeName ClassName(string name, Type type) => new(RecordTypeNameAttribute.Header, name, type, type, Contract: null);
    }

    /// <summary>Joins the names of several handlers. Those that <paramref name="preferredBase"/> lists come first.</summary>
    public static JsonTypeNames Join(IReadOnlyList<JsonTypeNames> all, Type? preferredBase) => new(
        [.. all.SelectMany(static names => names.All).Distinct().OrderBy(named => named.Base != preferredBase)],
        [.. all.SelectMany(static names => names._classes).Distinct()],
        all[0]._reading);

    public static ReadOnlySpan<byte> WithoutByteOrderMark(ReadOnlySpan<byte> json) =>
        json.StartsWith(Encoding.UTF8.Preamble) ? json[Encoding.UTF8.Preamble.Length..] : json;

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "An interface that the application serializes is not trimmed.")]
    public static List<Type> SelfAndAncestors(Type type)
    {
        List<Type> all = [];
        for (Type? current = type; current is not null && current != typeof(object); current = current.BaseType)
        {
            all.Add(current);
        }

        all.AddRange(type.GetInterfaces());
        return all;
    }

    /// <summary>Returns the type that a record names, or null if it names none. A discriminator takes precedence over the header.</summary>
    /// <exception cref="UnhandledTypeException">The name is unknown.</exception>
    /// <exception cref="JsonException">The value is not valid JSON.</exception>
    public JsonTypeName? Find(ReadOnlySpan<byte> json, string? header)
    {
        if (FindDiscriminator(json) is var (property, name))
        {
            return All.FirstOrDefault(named => named.Property == property && named.Name == name && !IsCaseOfAnother(named, header))
                ?? FindRenamedCase(name)
                ?? FindUnlistedClass(header)
                ?? throw UnhandledTypeException.Unknown(name);
        }

        if (header is null || _classes.Length == 0)
        {
            return null;
        }

        return FindClass(header) ?? throw UnhandledTypeException.Unknown(header);
    }

    /// <summary>Two closed types can each enclose a case of one name.</summary>
    private static bool IsCaseOfAnother(JsonTypeName named, string? header) =>
        header?.Contains('+') == true
        && JsonClosedTypes.IsClosed(named.Base)
        && ClassNames.AreNamesakes(ClassNames.Own(named.Type), header);

    private JsonTypeName? FindClass(string name)
    {
        if (Array.Find(_classes, named => named.Name == name) is { } exact)
        {
            return exact;
        }

        JsonTypeName[] alike = [.. _classes.Where(named => ClassNames.AreAlike(named.Name, name)).DistinctBy(static named => named.Type)];
        return alike is [var only] ? only : null;
    }

    private JsonTypeName? FindRenamedCase(string name) =>
        FindClass(name) is { } named && named.Type.IsDefined(typeof(RecordTypeNameAttribute), inherit: false) ? named : null;

    /// <summary>A listed class does not count, because a new version of an event can have its name and another discriminator.</summary>
    private JsonTypeName? FindUnlistedClass(string? header) =>
        header is not null && FindClass(header) is { } named && !All.Any(listed => listed.Type == named.Type) ? named : null;

    private (string Property, string Name)? FindDiscriminator(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(WithoutByteOrderMark(json), _reading);
        if (_properties.Length == 0 || !reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            return null;
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            foreach (string property in _properties)
            {
                if (reader.ValueTextEquals(property))
                {
                    return (property, ReadName(ref reader));
                }
            }

            reader.Skip();
        }

        return null;
    }

    private static string ReadName(ref Utf8JsonReader reader)
    {
        _ = reader.Read();
        try
        {
            return reader.TokenType switch
            {
                JsonTokenType.String => reader.GetString()!,
                JsonTokenType.Number => Encoding.UTF8.GetString(reader.ValueSpan),
                _ => throw new JsonException("The record's type is neither a string nor a number."),
            };
        }
        catch (InvalidOperationException invalid)
        {
            throw new JsonException("The record's type is not valid Unicode.", invalid);
        }
    }

    private static IEnumerable<(JsonTypeName Named, bool HasDiscriminator)> NamesIn(Type type, JsonContracts contracts)
    {
        JsonDerivedTypeAttribute[] attributes = [.. type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false)];
        JsonTypeInfo? contract;
        try
        {
            contract = contracts.Find(type);
        }
        catch (Exception unsupported) when (attributes is [] && unsupported is InvalidOperationException or NotSupportedException)
        {
            return []; // An ancestor need not be serializable.
        }

        string? property = type.GetCustomAttribute<JsonPolymorphicAttribute>(inherit: false)?.TypeDiscriminatorPropertyName;
        IEnumerable<JsonDerivedType> derived = attributes.Select(static one => DerivedTypeOf(one));
        if (contract is not null)
        {
            property = contract.PolymorphismOptions?.TypeDiscriminatorPropertyName;
            derived = contract.PolymorphismOptions?.DerivedTypes ?? [];
        }

        return
            from one in derived
            let name = Convert.ToString(one.TypeDiscriminator, CultureInfo.InvariantCulture) ?? ""
            let named = new JsonTypeName(property ?? DefaultProperty, name, one.DerivedType, type, contract)
            select (named, one.TypeDiscriminator is not null);
    }

    private static JsonDerivedType DerivedTypeOf(JsonDerivedTypeAttribute attribute) => attribute.TypeDiscriminator switch
    {
        string name => new(attribute.DerivedType, name),
        int number => new(attribute.DerivedType, number),
        _ => new(attribute.DerivedType),
    };
}
