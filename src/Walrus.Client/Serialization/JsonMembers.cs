using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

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

    public static bool IsIgnoredWhenReading(MemberInfo? member) =>
        member?.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.WhenReading;

    /// <summary>Returns the field that holds a property's value, such as <c>_lines</c> or the compiler's own for <c>Lines</c>.</summary>
    public static FieldInfo? FieldBehind(PropertyInfo property)
    {
        FieldInfo[] fields = FieldsOf(property.DeclaringType);
        return Array.Find(fields, field => field.Name == $"<{property.Name}>k__BackingField")
            ?? FieldReturnedBy(property.GetMethod, fields)
            ?? Array.Find(fields, field => !field.IsPublic && BareName(field).Equals(property.Name, StringComparison.OrdinalIgnoreCase));

        static string BareName(FieldInfo field) =>
            field.Name.StartsWith("m_", StringComparison.Ordinal) ? field.Name[2..] : field.Name.TrimStart('_', '<').Split('>')[0];
    }

    public static FieldInfo? FieldOf(JsonPropertyInfo property) =>
        property.AttributeProvider is PropertyInfo member ? FieldBehind(member) : property.AttributeProvider as FieldInfo;

    /// <summary>Returns the class that a proxy of EF Core or a mocking library stands for, or else the type itself.</summary>
    public static Type WithoutProxy(Type type) =>
        type is { Assembly.IsDynamic: true, BaseType: { Assembly.IsDynamic: false } proxied } && proxied != typeof(object) ? proxied : type;

    public static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    public static bool IsFramework(Type type) => !type.IsArray && (IsIn(type, "System") || IsIn(type, "Microsoft"));

    /// <summary>Returns whether a type is in this namespace or in one below it.</summary>
    public static bool IsIn(Type type, string name) => $"{type.Namespace}.".StartsWith($"{name}.", StringComparison.Ordinal);

    /// <summary>Recognizes the getters <c>=> _field</c> and <c>=> _field.AsReadOnly()</c>, whatever the field's name.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns IsReflectionEnabledByDefault off.")]
    private static FieldInfo? FieldReturnedBy(MethodInfo? getter, FieldInfo[] fields)
    {
        const byte LoadThis = 0x02, LoadField = 0x7B, Return = 0x2A;
        if (!JsonSerializer.IsReflectionEnabledByDefault
            || getter?.GetMethodBody()?.GetILAsByteArray() is not [LoadThis, LoadField, _, _, _, _, .. var between, Return] code)
        {
            return null;
        }

        Type[] arguments = getter.DeclaringType!.GenericTypeArguments;
        bool isView = between is [0x28 or 0x6F, _, _, _, _] // A call
            && getter.Module.ResolveMethod(BitConverter.ToInt32(between, 1), arguments, null)?.Name == "AsReadOnly";
        FieldInfo? loaded = between is [] || isView ? getter.Module.ResolveField(BitConverter.ToInt32(code, 2), arguments, null) : null;
        return Array.Find(fields, field => !field.IsPublic && field.Name == loaded?.Name);
    }
}
