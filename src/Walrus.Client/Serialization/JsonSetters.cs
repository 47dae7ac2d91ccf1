using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Reads what System.Text.Json writes but cannot read: members with a private setter or none, views of private collections, classes
/// without a constructor for it, and the order of a stack. What this misses, <see cref="JsonReadBack"/> finds at the producer.
/// </summary>
/// <remarks>
/// <see cref="JsonObjectCreationHandling.Populate"/> would append to a list's initial items, and rejects constructors with parameters.
/// </remarks>
/// <param name="resolver">The application's metadata, without these changes.</param>
internal sealed class JsonSetters(IJsonTypeInfoResolver resolver)
{
    public void AddTo(JsonTypeInfo contract)
    {
        if (contract.Kind == JsonTypeInfoKind.Enumerable)
        {
            RestoreStackOrder(contract);
        }

        // With these options, a setter would change what is stored.
        JsonSerializerOptions options = contract.Options;
        if (contract.Kind != JsonTypeInfoKind.Object || options.IgnoreReadOnlyProperties || options.IgnoreReadOnlyFields)
        {
            return;
        }

        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is { Get: not null, Set: null, AttributeProvider: MemberInfo member }
                && !JsonMembers.IsIgnoredWhenReading(member)
                && (property.CustomConverter is not null || IsReadable(property.PropertyType, options)))
            {
                property.Set = SetterOf(property, member) ?? JsonTrimmedMembers.SetterOf(contract, property);
            }
        }

        JsonConstructors.AddTo(contract);
    }

    /// <summary>A stack is written from its top, and read by pushing.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the metadata of the methods, the producer throws.")]
    private static void RestoreStackOrder(JsonTypeInfo contract)
    {
        if (contract.Type.IsAssignableTo(typeof(ICollection))
            && contract.Type.GetMethod("Push", [contract.ElementType!]) is { } push
            && contract.Type.GetMethod("Clear", []) is { } clear)
        {
            contract.OnDeserialized += stack =>
            {
                object?[] fromTheTop = [.. (ICollection)stack];
                clear.Invoke(stack, []);
                Array.ForEach(fromTheTop, item => push.Invoke(stack, [item]));
            };
        }
    }

    private Action<object, object?>? SetterOf(JsonPropertyInfo property, MemberInfo member)
    {
        if (member is PropertyInfo { SetMethod: { } setter } own)
        {
            // The application removed a public setter from the contract on purpose.
            return setter.IsPublic ? null : own.SetValue;
        }

        if (JsonMembers.FieldOf(property) is not { } field || field is { IsPublic: true, IsInitOnly: false })
        {
            return null;
        }

        if (field.FieldType.IsAssignableFrom(property.PropertyType))
        {
            // A computed property may only share its name with a field that another member restores.
            Func<object, object?> get = property.Get!;
            bool isComputed = member is PropertyInfo && !field.Name.EndsWith("k__BackingField", StringComparison.Ordinal);
            return !isComputed ? field.SetValue : (owner, value) => SetUnlessEqual(owner, value, get, field);
        }

        bool isView = JsonMembers.IsCollection(property.PropertyType)
            && JsonMembers.IsCollection(field.FieldType)
            && IsDictionary(field.FieldType) == IsDictionary(property.PropertyType)
            && IsReadable(field.FieldType, property.Options);
        return isView ? (owner, items) => field.SetValue(owner, Convert(items, property, field.FieldType)) : null;

        bool IsDictionary(Type type) => resolver.GetTypeInfo(type, property.Options) is { Kind: JsonTypeInfoKind.Dictionary };
    }

    private static void SetUnlessEqual(object owner, object? value, Func<object, object?> get, FieldInfo field)
    {
        // The getter may not expect a field that is still null.
        if (field.GetValue(owner) is null || !Equals(get(owner), value))
        {
            field.SetValue(owner, value);
        }
    }

    /// <summary>Copies the items of a view to the collection behind it, such as a <see cref="HashSet{T}"/>.</summary>
    private static object? Convert(object? items, JsonPropertyInfo view, Type collection)
    {
        if (items is null || collection.IsInstanceOfType(items))
        {
            return items;
        }

        byte[] json = JsonSerializer.SerializeToUtf8Bytes(items, view.Options.GetTypeInfo(view.PropertyType));
        return JsonSerializer.Deserialize(json, view.Options.GetTypeInfo(collection));
    }

    /// <summary>A member that cannot be read is skipped, because its initializer may give it the right value.</summary>
    private bool IsReadable(Type type, JsonSerializerOptions options)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return resolver.GetTypeInfo(type, options) switch
        {
            null => false,
            { Kind: JsonTypeInfoKind.Object } one when JsonMembers.IsFramework(type) =>
                type.IsGenericType && JsonConstructors.IsUsable(one),
            { Kind: JsonTypeInfoKind.Object } one =>
                !type.IsAbstract || one.PolymorphismOptions is not null || JsonClosedTypes.IsClosed(type),
            { ElementType: { } item } one => CanCreate(one) && (item.IsAssignableTo(type) || IsReadable(item, options)),
            _ => true,
        };

        static bool CanCreate(JsonTypeInfo collection) => collection is { CreateObject: not null } or { Type.IsArray: true }
            || (JsonMembers.IsFramework(collection.Type) && collection.Type.IsInterface)
            || JsonMembers.IsIn(collection.Type, "System.Collections.Immutable");
    }
}
