using System.Collections.Concurrent;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Walrus.Client;

/// <summary>
/// Makes serialization throw for data that never reaches the JSON, so that reading it back would show no loss: a derived type, an object
/// whose public members lack its state, a hidden member, and what a collection has besides items. Thread-safe.
/// </summary>
internal sealed class JsonLossCheck(JsonTypeInfo declared)
{
    // Types of .NET whose properties only describe the value.
    private static readonly Type[] OpaqueTypes =
        [typeof(BigInteger), typeof(StringBuilder), typeof(StringWriter), typeof(Regex), typeof(IPAddress)];

    private readonly ConcurrentDictionary<Type, string?> _problems = [];

    public static void AddTo(JsonTypeInfo contract)
    {
        // A union is written as its case, whose own contract has the check.
        if (contract.Kind is JsonTypeInfoKind.None or JsonTypeInfoKind.Union
            || contract.Type.IsArray
            || Nullable.GetUnderlyingType(contract.Type) is not null)
        {
            return;
        }

        if (!contract.Type.IsSealed || contract.Properties.Count == 0 || IsOpaque(contract.Type))
        {
            contract.OnSerializing += new JsonLossCheck(contract).Check;
        }

        foreach (JsonPropertyInfo property in contract.Properties)
        {
            CheckHiddenMember(contract, property);
        }
    }

    private static bool IsOpaque(Type type) => Array.Exists(OpaqueTypes, type.IsAssignableTo);

    private static void CheckHiddenMember(JsonTypeInfo contract, JsonPropertyInfo property)
    {
        if (property is not { Get: { } get, AttributeProvider: PropertyInfo { GetMethod: { } getter } own })
        {
            return;
        }

        Type? above = getter.GetBaseDefinition().DeclaringType?.BaseType;
        PropertyInfo? hidden = Array.Find(JsonMembers.PropertiesOf(above), one => one.Name == own.Name && one.GetMethod?.IsPublic == true);
        if (hidden is null || JsonMembers.IsIgnored(hidden) || contract.Properties.Any(one => hidden.Equals(one.AttributeProvider)))
        {
            return;
        }

        contract.OnSerializing += value =>
        {
            if (hidden.GetValue(value) is { } lost && !lost.Equals(get(value)))
            {
                throw new InvalidOperationException(
                    $"{contract.Type.Name}.{own.Name} hides {hidden.DeclaringType?.Name}.{own.Name} and has another value, but only one "
                        + "would be stored. Rename one of them, or make them one member.");
            }
        };
    }

    private void Check(object value)
    {
        if (_problems.GetOrAdd(value.GetType(), static (type, self) => self.FindProblem(type), this) is { } problem)
        {
            throw new InvalidOperationException(problem);
        }
    }

    private string? FindProblem(Type actual)
    {
        if (declared.Kind != JsonTypeInfoKind.Object)
        {
            return JsonCollectionCheck.FindProblem(declared.Type, actual);
        }

        if (IsOpaque(actual))
        {
            return $"{declared.Type} would be stored without its value. Store it as a string, add a JsonConverter to WalrusOptions.Json, "
                + "or omit it with [JsonIgnore].";
        }

        if (JsonMembers.WithoutProxy(actual) != declared.Type)
        {
            return $"A {actual.Name} that is declared as {declared.Type.Name} would be stored without its type. Add "
                + $"[JsonDerivedType(typeof({actual.Name}), \"NAME\")] to {declared.Type.Name}, or declare it as {actual.Name}.";
        }

        return declared.Properties.Count == 0 && JsonMembers.FieldsOf(declared.Type).Length > 0
            ? $"{actual} has no public members, and would be stored as {{}}. Make its members public, or add [JsonInclude] to them."
            : null;
    }
}
