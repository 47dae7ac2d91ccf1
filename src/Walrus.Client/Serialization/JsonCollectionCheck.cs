using System.Collections;
using System.Collections.Specialized;
using System.Reflection;

namespace Walrus.Client;

/// <summary>Finds the data that a collection has besides its items. System.Text.Json stores only the items.</summary>
internal static class JsonCollectionCheck
{
    private static readonly string[] CollectionMembers =
        ["Capacity", "Comparer", "Count", "IsEmpty", "IsFixedSize", "IsReadOnly", "IsSynchronized", "Keys", "Length", "SyncRoot", "Values"];

    public static string? FindProblem(Type declared, Type actual)
    {
        // A group that is declared as a plain sequence stands for its items.
        if (IsGrouping(declared))
        {
            return $"{declared} would be stored without its key. Convert the lookup or the groups with ToDictionary.";
        }

        if (actual.IsAssignableTo(typeof(NameObjectCollectionBase)))
        {
            return $"{actual} would be stored without its values. Copy it to a Dictionary.";
        }

        List<(string Name, Type Type)> members = DataMembersOf(actual);
        int items = members.FindIndex(static member => JsonMembers.IsCollection(member.Type));
        if (items >= 0 && !InheritsItems(actual))
        {
            members.RemoveAt(items); // A wrapper may expose the collection that it enumerates.
        }

        if (members is [var lost, ..])
        {
            return $"{actual} is a collection, and would be stored without its member {lost.Name}. "
                + $"Use a class that has the items as a property, or add [JsonIgnore] to {lost.Name}.";
        }

        return null;
    }

    private static bool IsGrouping(Type type) =>
        JsonTypeNames.SelfAndAncestors(type).Exists(
            static ancestor => ancestor.IsGenericType && ancestor.GetGenericTypeDefinition() == typeof(IGrouping<,>));

    private static bool InheritsItems(Type type) =>
        type.BaseType is { } parent && parent.IsAssignableTo(typeof(IEnumerable))
        && (JsonMembers.IsFramework(parent) || InheritsItems(parent));

    /// <summary>Returns the application's public members that hold a value, unlike one that is computed from the items.</summary>
    private static List<(string Name, Type Type)> DataMembersOf(Type type)
    {
        List<(string Name, Type Type)> members = [];
        foreach (PropertyInfo property in JsonMembers.PropertiesOf(type))
        {
            bool isReadable = property.GetMethod is { IsPublic: true } && property.GetIndexParameters().Length == 0;
            bool hasValue = property.CanWrite || JsonMembers.FieldBehind(property) is not null;
            if (isReadable && hasValue && IsOwn(property))
            {
                members.Add((property.Name, property.PropertyType));
            }
        }

        foreach (FieldInfo field in JsonMembers.FieldsOf(type).Where(static field => field.IsPublic && IsOwn(field)))
        {
            members.Add((field.Name, field.FieldType));
        }

        return members;
    }

    private static bool IsOwn(MemberInfo member) => !JsonMembers.IsFramework(member.DeclaringType!)
        && !member.DeclaringType!.Name.StartsWith('<') // The compiler's iterators have public fields.
        && !CollectionMembers.Contains(member.Name)
        && !JsonMembers.IsIgnored(member);
}
