using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>The names that stand for a type in <see cref="RecordTypeNameAttribute.Header"/>. The first one is written.</summary>
/// <remarks>Anonymous types and those of .NET have none, so they read any record. A list is named after its items.</remarks>
internal static class ClassNames
{
    public static string[] Of(Type type, JsonContracts contracts)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        JsonTypeInfo? contract = contracts.Find(type);
        bool isReadOnlyList = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ReadOnlyCollection<>);
        if (isReadOnlyList || contract is { Kind: JsonTypeInfoKind.Enumerable })
        {
            Type item = isReadOnlyList ? type.GenericTypeArguments[0] : contract!.ElementType!;
            return item.IsAssignableTo(type) ? [] : [.. Of(item, contracts).Select(static name => $"{name}[]")];
        }

        if (contract is { Kind: JsonTypeInfoKind.Union })
        {
            return [.. contract.UnionCases.SelectMany(one => Declared(one.CaseType))];
        }

        return contract is { Kind: JsonTypeInfoKind.Dictionary } ? [] : Declared(type);
    }

    public static string[] Declared(Type type)
    {
        if (JsonMembers.IsFramework(type) || type.Name.StartsWith('<'))
        {
            return [];
        }

        RecordTypeNameAttribute? declared = type.GetCustomAttribute<RecordTypeNameAttribute>();
        string own = Own(type);
        string[] names = declared is null ? [own] : [declared.Name, .. declared.FurtherNames, own];
        return [.. names.Select(name => name + ArgumentsOf(type)).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>The name of a nested class includes the enclosing one, as in <c>Orders+Created</c>.</summary>
    public static string Own(Type type) => type.DeclaringType is { } outer ? $"{Bare(outer)}+{Bare(type)}" : Bare(type);

    public static string WithoutEnclosing(string name)
    {
        string[] parts = name.Split('+');
        return string.Concat(parts[..^1].Select(static part => part[..(part.LastIndexOfAny(['<', ',']) + 1)])) + parts[^1];
    }

    /// <summary>Whether two names differ only because one of the classes is not nested.</summary>
    public static bool AreAlike(string one, string other) => WithoutEnclosing(one) == other || WithoutEnclosing(other) == one;

    /// <summary>Whether two names differ only in their enclosing classes.</summary>
    public static bool AreNamesakes(string one, string other) =>
        one != other && !AreAlike(one, other) && WithoutEnclosing(one) == WithoutEnclosing(other);

    private static string Bare(Type type) => type.Name.Split('`')[0];

    private static string ArgumentsOf(Type type) =>
        type.IsGenericType ? $"<{string.Join(',', type.GenericTypeArguments.Select(ArgumentName))}>" : "";

    private static string ArgumentName(Type type) => Declared(type).FirstOrDefault() ?? Bare(type) + ArgumentsOf(type);
}
