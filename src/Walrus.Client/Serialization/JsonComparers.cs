using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Walrus.Client;

/// <summary>
/// JSON does not store the comparer of a set or dictionary. A member therefore keeps the comparer of its initializer, and
/// <see cref="JsonReadBack"/> finds any other at the producer. Thread-safe.
/// </summary>
internal sealed class JsonComparers
{
    private readonly ConcurrentDictionary<Type, PropertyInfo?> _properties = [];
    private readonly ConcurrentDictionary<Type, object?> _defaults = [];
    private long _written;

    /// <summary>Counts the collections with their own comparer that have been written. Equal JSON proves nothing about them.</summary>
    public long Written => Volatile.Read(ref _written);

    public void AddTo(JsonTypeInfo contract)
    {
        if (HasKeys(contract))
        {
            contract.OnSerializing += collection =>
            {
                if (Find(collection) is not null)
                {
                    Interlocked.Increment(ref _written);
                }
            };
        }

        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (JsonMembers.IsCollection(property.PropertyType) && !property.PropertyType.IsArray)
            {
                KeepInitialComparer(property);
            }
        }
    }

    /// <summary>A set that is declared as a plain sequence stands for its items.</summary>
    public bool IsLost(object sent, object read, JsonTypeInfo contract)
    {
        if (!HasKeys(contract) || Find(sent) is not { } comparer)
        {
            return false;
        }

        // An initializer may create a new comparer for each object.
        object? kept = Find(read);
        return comparer is StringComparer ? !comparer.Equals(kept) : comparer.GetType() != kept?.GetType();
    }

    public static bool IsSet(Type type) => JsonTypeNames.SelfAndAncestors(type).Exists(
        static one => IsGeneric(one, typeof(IReadOnlySet<>)) || IsGeneric(one, typeof(ISet<>)));

    private static bool IsGeneric(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    private static bool HasKeys(JsonTypeInfo contract) =>
        contract.Kind == JsonTypeInfoKind.Dictionary || (contract.Kind == JsonTypeInfoKind.Enumerable && IsSet(contract.Type));

    /// <summary>The initial collection may be shared with other objects, so the items go to a new one. Null if there is no way.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the metadata of the members, the producer throws.")]
    private static object? CopyWith(object comparer, object items, object initial)
    {
        Type type = initial.GetType();
        if (type.GetConstructor([items.GetType(), comparer.GetType()]) is { } constructor)
        {
            return constructor.Invoke([items, comparer]);
        }

        Type immutable = items.GetType();
        Type[] parameters = [comparer.GetType()];
        MethodInfo? with = immutable.GetMethod("WithComparers", parameters) ?? immutable.GetMethod("WithComparer", parameters);
        return with?.Invoke(items, [comparer]);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The usual collections are kept for Find.")]
    private static PropertyInfo? ComparerPropertyOf(Type collection) => Array.Find(
        collection.GetProperties(), static one => one.Name is "Comparer" or "KeyComparer" && JsonMembers.IsFramework(one.DeclaringType!));

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The usual collections are kept for Find.")]
    private static object? DefaultOf(Type comparer) => JsonMembers.IsFramework(comparer)
        ? comparer.GetProperty("Default", BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy)?.GetValue(null)
        : null;

    private void KeepInitialComparer(JsonPropertyInfo property)
    {
        // Another getter may not expect an object that is half read.
        FieldInfo? field = JsonMembers.FieldOf(property);
        bool isAutomatic = (property.AttributeProvider as PropertyInfo)?.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;
        if (property is not { Get: { } getter, Set: { } setter } || (field is null && !isAutomatic))
        {
            return;
        }

        Func<object, object?> get = field is null ? getter : field.GetValue;
        Action<object, object?> set = field is null ? setter : field.SetValue;
        property.Set = (owner, value) =>
        {
            object? initial = get(owner);
            setter(owner, value);
            if (Find(initial) is { } comparer
                && get(owner) is { } items
                && Find(items) is null
                && CopyWith(comparer, items, initial!) is { } copy)
            {
                set(owner, copy);
            }
        };
    }

    /// <summary>Returns null for a collection that compares as it would without an argument.</summary>
    [DynamicDependency(PublicConstructors | PublicProperties, typeof(Dictionary<,>))]
    [DynamicDependency(PublicConstructors | PublicProperties, typeof(HashSet<>))]
    [DynamicDependency(PublicConstructors | PublicProperties, typeof(SortedDictionary<,>))]
    [DynamicDependency(PublicConstructors | PublicProperties, typeof(SortedSet<>))]
    [DynamicDependency(PublicProperties, typeof(EqualityComparer<>))]
    [DynamicDependency(PublicProperties, typeof(Comparer<>))]
    private object? Find(object? collection)
    {
        if (collection is null
            || _properties.GetOrAdd(collection.GetType(), ComparerPropertyOf) is not { } property
            || property.GetValue(collection) is not { } comparer)
        {
            return null;
        }

        bool isOrdinal = comparer == StringComparer.Ordinal && property.PropertyType == typeof(IEqualityComparer<string>);
        return isOrdinal || comparer == _defaults.GetOrAdd(comparer.GetType(), DefaultOf) ? null : comparer;
    }
}
