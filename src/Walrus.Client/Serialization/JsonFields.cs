using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>Selects the public fields that are stored although the application's options do not include fields.</summary>
internal static class JsonFields
{
    private static readonly Type[] NonDataTypes =
        [typeof(Delegate), typeof(nint), typeof(nuint), typeof(MemberInfo), typeof(Stream), typeof(SafeHandle)];

    private static readonly string[] NonDataNamespaces =
        ["System.Threading", "System.Timers", "System.Net.Http", "System.Net.Sockets", "Microsoft.Extensions.Logging"];

    /// <summary>Removes fields such as locks and callbacks, which have no meaning in another process.</summary>
    public static void RemoveNonData(JsonTypeInfo contract)
    {
        for (int index = contract.Properties.Count - 1; index >= 0; index--)
        {
            if (contract.Properties[index].AttributeProvider is FieldInfo field
                && !field.IsDefined(typeof(JsonIncludeAttribute))
                && !IsData(field.FieldType))
            {
                contract.Properties.RemoveAt(index);
            }
        }
    }

    /// <summary>Adds the fields to a contract that has none. A field with the name of a property is stored by that property.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns IsReflectionEnabledByDefault off.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Trimming turns IsReflectionEnabledByDefault off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT turns IsReflectionEnabledByDefault off.")]
    public static void AddTo(JsonTypeInfo contract)
    {
        if (!JsonSerializer.IsReflectionEnabledByDefault || contract.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        StringComparer names = contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        foreach (FieldInfo field in contract.Type.GetFields(BindingFlags.Instance | BindingFlags.Public))
        {
            if (JsonMembers.IsIgnored(field) || !IsData(field.FieldType))
            {
                continue;
            }

            string name = NameOf(field, contract.Options);
            JsonPropertyInfo? property = contract.Properties.FirstOrDefault(other => names.Equals(other.Name, name));
            if (property is null)
            {
                property = contract.CreateJsonPropertyInfo(field.FieldType, name);
                property.Get = field.GetValue;
                property.Set = field.SetValue;
                property.AttributeProvider = field;
                contract.Properties.Add(property);
            }
            else if (property.Get is { } get && property.PropertyType == field.FieldType)
            {
                property.Set ??= field.SetValue;
                contract.OnSerializing += value => RequireSameValue(field, get, value);
            }
        }
    }

    private static void RequireSameValue(FieldInfo field, Func<object, object?> property, object owner)
    {
        // A property may return a copy of a list, or replace null with a default.
        if (field.GetValue(owner) is { } value and (string or ValueType) && !value.Equals(property(owner)))
        {
            throw new InvalidOperationException(
                $"The field {field.DeclaringType?.Name}.{field.Name} has the name of a property with another value, and would not be "
                    + "stored. Rename it, or add [JsonIgnore] to it.");
        }
    }

    private static string NameOf(FieldInfo field, JsonSerializerOptions options)
    {
        if (field.GetCustomAttribute<JsonPropertyNameAttribute>() is { } named)
        {
            return named.Name;
        }

        return options.PropertyNamingPolicy?.ConvertName(field.Name) ?? field.Name;
    }

    private static bool IsData(Type type)
    {
        if (type.IsPointer || type.IsFunctionPointer || Array.Exists(NonDataTypes, type.IsAssignableTo))
        {
            return false;
        }

        if (Array.Exists(NonDataNamespaces, name => JsonMembers.IsIn(type, name)))
        {
            return false;
        }

        if (type.IsArray)
        {
            return IsData(type.GetElementType()!);
        }

        bool isContainer = type.IsAssignableTo(typeof(IEnumerable)) || Nullable.GetUnderlyingType(type) is not null;
        return !isContainer || Array.TrueForAll(type.GenericTypeArguments, IsData);
    }
}
