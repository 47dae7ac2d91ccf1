using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Makes serialization throw where System.Text.Json would silently omit data, at any depth of a value: for an object of a derived type
/// with further members, and for an object without public members. Thread-safe.
/// </summary>
internal sealed class JsonLossCheck(JsonTypeInfo declared)
{
    private readonly ConcurrentDictionary<Type, string?> _problems = [];

    public static void AddTo(JsonTypeInfo contract)
    {
        if (contract.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(contract.Type) is not null)
        {
            return;
        }

        if (!contract.Type.IsSealed || contract.Properties.Count == 0)
        {
            contract.OnSerializing += new JsonLossCheck(contract).Check;
        }
    }

    private static IEnumerable<string> WrittenBy(JsonTypeInfo contract) =>
        contract.Properties.Where(static property => property.Get is not null).Select(static property => property.Name);

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Without the metadata of fields, the check only finds less.")]
    private static bool HasFields(Type type) =>
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length > 0
        || (type.BaseType is { } parent && HasFields(parent));

    private void Check(object value)
    {
        if (_problems.GetOrAdd(value.GetType(), static (type, self) => self.FindProblem(type), this) is { } problem)
        {
            throw new InvalidOperationException(problem);
        }
    }

    private string? FindProblem(Type actual)
    {
        if (actual != declared.Type && !HasOnlyDeclaredMembers(actual))
        {
            return $"A {actual.Name} that is declared as {declared.Type.Name} would be stored without its own members. "
                + $"Add [JsonDerivedType(typeof({actual.Name}), \"NAME\")] to {declared.Type.Name}, or declare it as {actual.Name}.";
        }

        if (declared.Properties.Count == 0 && HasFields(actual))
        {
            return $"{actual} has no public members, and would be stored as {{}}. Make its members public, or add [JsonInclude] to them.";
        }

        return null;
    }

    private bool HasOnlyDeclaredMembers(Type actual) => declared.Options.TryGetTypeInfo(actual, out JsonTypeInfo? contract)
        && contract.Kind == JsonTypeInfoKind.Object
        && !WrittenBy(contract).Except(declared.Properties.Select(static property => property.Name), StringComparer.Ordinal).Any();
}
