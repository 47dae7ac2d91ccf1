using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// A type discriminator that the polymorphic type <paramref name="Base"/> lists. <paramref name="Contract"/> is the metadata of that base
/// type, or null if no JSON context has it.
/// </summary>
internal sealed record JsonTypeName(string Property, string Name, Type Type, Type Base, JsonTypeInfo? Contract);

/// <summary>The type discriminators that a type and its ancestors list, usually with <c>[JsonDerivedType]</c>. Immutable.</summary>
internal sealed class JsonTypeNames
{
    private const string DefaultProperty = "$type";
    private const int NameCharsShown = 100;

    private readonly string[] _properties;
    private readonly JsonReaderOptions _reading;

    private JsonTypeNames(JsonTypeName[] all, JsonReaderOptions reading)
    {
        All = all;
        _properties = [.. all.Select(static named => named.Property).Distinct(StringComparer.Ordinal)];
        _reading = reading;
    }

    /// <summary>The names that the type itself lists come first, and then those of its nearest ancestor.</summary>
    public IReadOnlyList<JsonTypeName> All { get; }

    public static JsonTypeNames Of(Type type, JsonContracts contracts)
    {
        JsonSerializerOptions json = contracts.Options;
        JsonReaderOptions reading = new()
        {
            AllowTrailingCommas = json.AllowTrailingCommas,
            CommentHandling = json.ReadCommentHandling,
            MaxDepth = json.MaxDepth,
        };
        return new([.. SelfAndAncestors(type).SelectMany(ancestor => NamesIn(ancestor, contracts))], reading);
    }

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

    public JsonTypeNames ListedBy(Type baseType) => new([.. All.Where(named => named.Base == baseType)], _reading);

    /// <summary>Returns the type that a value names, or null if it names none.</summary>
    /// <exception cref="UnhandledTypeException">The name is not listed.</exception>
    /// <exception cref="JsonException">The value is not valid JSON.</exception>
    public JsonTypeName? Find(ReadOnlySpan<byte> json)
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
                    return Resolve(property, ReadName(ref reader));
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

    private static IEnumerable<JsonTypeName> NamesIn(Type type, JsonContracts contracts)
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
            where one.TypeDiscriminator is not null
            let name = Convert.ToString(one.TypeDiscriminator, CultureInfo.InvariantCulture)
            select new JsonTypeName(property ?? DefaultProperty, name, one.DerivedType, type, contract);
    }

    private static JsonDerivedType DerivedTypeOf(JsonDerivedTypeAttribute attribute) => attribute.TypeDiscriminator switch
    {
        string name => new(attribute.DerivedType, name),
        int number => new(attribute.DerivedType, number),
        _ => new(attribute.DerivedType),
    };

    private JsonTypeName Resolve(string property, string name) =>
        All.FirstOrDefault(named => named.Property == property && named.Name == name)
            ?? throw UnhandledTypeException.Unknown(name[..Math.Min(name.Length, NameCharsShown)]);
}
