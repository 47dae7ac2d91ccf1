using System.Collections.Concurrent;
using System.Numerics;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Walrus.Client;

/// <summary>
/// Makes serialization throw where System.Text.Json would silently omit data, at any depth of a value: for an object of a derived type
/// with further members, for an object whose public members lack its state, and for a collection with more than items. Thread-safe.
/// </summary>
internal sealed class JsonLossCheck(JsonTypeInfo declared)
{
    // Types of .NET whose properties only describe the value.
    private static readonly Type[] OpaqueTypes = [typeof(BigInteger), typeof(StringBuilder), typeof(StringWriter), typeof(Regex)];

    private readonly ConcurrentDictionary<Type, Finding> _findings = [];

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
    }

    private static bool IsOpaque(Type type) => Array.Exists(OpaqueTypes, type.IsAssignableTo);

    private void Check(object value)
    {
        Finding finding = _findings.GetOrAdd(value.GetType(), static (type, self) => self.Examine(type), this);
        if (finding.Problem is not null)
        {
            throw new InvalidOperationException(finding.Problem);
        }

        finding.Subtype?.RequireEqualNamesakes(value);
    }

    private Finding Examine(Type actual)
    {
        if (declared.Kind != JsonTypeInfoKind.Object)
        {
            return new(JsonCollectionCheck.FindProblem(declared.Type, actual));
        }

        if (IsOpaque(actual))
        {
            return new($"{actual} would be stored without its value. Store it as a string, or add a JsonConverter to WalrusOptions.Json.");
        }

        JsonSubtype? subtype = null;
        if (actual != declared.Type)
        {
            subtype = CompareWith(actual);
            if (subtype is null || subtype.AddsMembers)
            {
                return new(
                    $"A {actual.Name} that is declared as {declared.Type.Name} would be stored without its own members. Add "
                        + $"[JsonDerivedType(typeof({actual.Name}), \"NAME\")] to {declared.Type.Name}, or declare it as {actual.Name}.");
            }
        }

        if (declared.Properties.Count == 0 && JsonMembers.FieldsOf(actual).Length > 0)
        {
            return new(
                $"{actual} has no public members, and would be stored as {{}}. Make its members public, or add [JsonInclude] to them.");
        }

        return new(Problem: null, subtype);
    }

    private JsonSubtype? CompareWith(Type actual)
    {
        _ = declared.Options.TryGetTypeInfo(actual, out JsonTypeInfo? contract);
        return contract?.Kind == JsonTypeInfoKind.Object ? new(declared, contract) : null;
    }

    private readonly record struct Finding(string? Problem, JsonSubtype? Subtype = null);
}
