using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Walrus.Client;

/// <summary>Finds the members of a type that its JSON metadata does not show. In a trimmed application, it may find fewer.</summary>
internal static class JsonMembers
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns the instance fields of any visibility, including inherited ones.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Without the metadata of fields, the caller only finds less.")]
    public static FieldInfo[] FieldsOf(Type? type) => type is null ? [] : [.. type.GetFields(Declared), .. FieldsOf(type.BaseType)];

    /// <summary>Returns the instance properties of any visibility, including inherited ones.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Without the metadata of properties, the caller only finds less.")]
    public static PropertyInfo[] PropertiesOf(Type? type) =>
        type is null ? [] : [.. type.GetProperties(Declared), .. PropertiesOf(type.BaseType)];

    public static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenWriting };

    /// <summary>Returns whether a type is in this namespace or in one below it.</summary>
    public static bool IsIn(Type type, string name) => $"{type.Namespace}.".StartsWith($"{name}.", StringComparison.Ordinal);
}
