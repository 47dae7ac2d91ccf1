using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Native AOT hides private fields, so it cannot restore every member that a producer with reflection has checked. Such a member is filled
/// if it is a list or a dictionary. Otherwise, a record whose value it lacks is invalid.
/// </summary>
internal static class JsonTrimmedMembers
{
    /// <summary>Returns null if the application has reflection, or if the member seems to be computed.</summary>
    public static Action<object, object?>? SetterOf(JsonTypeInfo contract, JsonPropertyInfo property)
    {
        bool isAutomatic = (property.AttributeProvider as PropertyInfo)?.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;
        if (JsonSerializer.IsReflectionEnabledByDefault
            || property is not { Get: { } get, AssociatedParameter: null }
            || !(isAutomatic || JsonMembers.IsCollection(property.PropertyType)))
        {
            return null;
        }

        // A view may depend on members that follow it, so it is compared at the object's end. A boxed struct has no identity until then.
        ConditionalWeakTable<object, StrongBox<object?>> stored = [];
        contract.OnDeserialized += owner =>
        {
            if (stored.Remove(owner, out StrongBox<object?>? value))
            {
                RequireEqual(property, get(owner), value.Value);
            }
        };
        return (owner, value) =>
        {
            if (TryFill(get(owner), get(owner), value))
            {
                return;
            }

            if (contract.Type.IsValueType)
            {
                RequireEqual(property, get(owner), value);
                return;
            }

            stored.AddOrUpdate(owner, new(value));
        };
    }

    /// <summary>A getter that returns a new collection each time has computed it.</summary>
    private static bool TryFill(object? collection, object? again, object? value)
    {
        switch (ReferenceEquals(collection, again) ? collection : null, value)
        {
            case (IDictionary { IsFixedSize: false } target, IDictionary entries):
                target.Clear();
                foreach (DictionaryEntry entry in entries)
                {
                    target.Add(entry.Key, entry.Value);
                }

                return true;
            case (IList { IsFixedSize: false } target, IEnumerable items):
                target.Clear();
                foreach (object? item in items)
                {
                    target.Add(item);
                }

                return true;
            default:
                return false;
        }
    }

    private static void RequireEqual(JsonPropertyInfo property, object? actual, object? stored)
    {
        JsonTypeInfo contract = property.Options.GetTypeInfo(property.PropertyType);
        if (!JsonContracts.Write(actual, contract).AsSpan().SequenceEqual(JsonContracts.Write(stored, contract)))
        {
            throw new JsonException(
                $"Native AOT cannot set {property.DeclaringType.Name}.{property.Name}. Give it a setter, which may be private.");
        }
    }
}
