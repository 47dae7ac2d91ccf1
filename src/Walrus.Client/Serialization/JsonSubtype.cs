using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>How the stored members of a value's runtime type differ from those of its declared type. Immutable.</summary>
internal sealed class JsonSubtype
{
    private readonly List<(JsonPropertyInfo Declared, JsonPropertyInfo Own)> _namesakes = [];
    private readonly Type _declared;
    private readonly Type _actual;

    public JsonSubtype(JsonTypeInfo declared, JsonTypeInfo actual)
    {
        _declared = declared.Type;
        _actual = actual.Type;
        AddsMembers = actual.Properties.Any(own => own.Get is not null && Find(declared, NameOf(own)) is null);
        foreach (JsonPropertyInfo property in declared.Properties.Where(static property => property.Get is not null))
        {
            JsonPropertyInfo? own = Find(actual, NameOf(property));
            if (own is null && !UsesDefaultImplementation(property))
            {
                MissingMember = NameOf(property);
            }
            else if (own?.Get is not null && !AreOneMember(property, own))
            {
                _namesakes.Add((property, own));
            }
        }
    }

    /// <summary>Whether the runtime type stores a member that the declared type lacks.</summary>
    public bool AddsMembers { get; }

    /// <summary>A member that only the declared type stores, such as an explicit interface implementation, or null.</summary>
    public string? MissingMember { get; }

    /// <summary>Throws if two members have one name and different values, because only one of them is stored.</summary>
    public void RequireEqualNamesakes(object value)
    {
        foreach ((JsonPropertyInfo declared, JsonPropertyInfo own) in _namesakes)
        {
            if (!Equals(declared.Get!(value), own.Get!(value)))
            {
                string name = NameOf(own);
                throw new InvalidOperationException(
                    $"{_actual.Name}.{name} hides {_declared.Name}.{name} and has another value, but only one would be stored. "
                        + "Rename one of them, or make them one member.");
            }
        }
    }

    private static string NameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private static JsonPropertyInfo? Find(JsonTypeInfo contract, string name) =>
        contract.Properties.FirstOrDefault(property => NameOf(property) == name);

    private static MethodInfo? GetterOf(JsonPropertyInfo property) => (property.AttributeProvider as PropertyInfo)?.GetMethod;

    /// <summary>Returns the type that first declares a member, which an override does not change.</summary>
    private static Type? OriginOf(JsonPropertyInfo property) =>
        GetterOf(property)?.GetBaseDefinition().DeclaringType ?? (property.AttributeProvider as MemberInfo)?.DeclaringType;

    private bool AreOneMember(JsonPropertyInfo declared, JsonPropertyInfo own) =>
        _declared.IsInterface ? !IsExplicit(declared) : OriginOf(declared) == OriginOf(own);

    /// <summary>An interface has no fields, so what its own getter returns follows from other members.</summary>
    private bool UsesDefaultImplementation(JsonPropertyInfo declared) =>
        _declared.IsInterface && GetterOf(declared) is { IsAbstract: false } && !IsExplicit(declared);

    private bool IsExplicit(JsonPropertyInfo declared)
    {
        string suffix = $".{NameOf(declared)}";
        return Array.Exists(JsonMembers.PropertiesOf(_actual), property => property.Name.EndsWith(suffix, StringComparison.Ordinal));
    }
}
