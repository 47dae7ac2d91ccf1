using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>
/// Reads the members that System.Text.Json writes but skips when reading: those with a private setter or none, and readonly fields. It
/// covers only simple values and lists of them. Another type may not be deserializable, and would make a readable record invalid.
/// </summary>
internal static class JsonSetters
{
    private static readonly Type[] SimpleTypes =
    [
        typeof(string), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly),
        typeof(TimeSpan), typeof(Uri),
    ];

    private static readonly Type[] ListTypes =
    [
        typeof(List<>), typeof(IList<>), typeof(ICollection<>), typeof(IReadOnlyList<>), typeof(IReadOnlyCollection<>), typeof(HashSet<>),
        typeof(ISet<>), typeof(ImmutableList<>),
    ];

    public static void AddTo(JsonTypeInfo contract)
    {
        // With these options, a setter would change what is stored.
        if (contract.Options.IgnoreReadOnlyProperties || contract.Options.IgnoreReadOnlyFields)
        {
            return;
        }

        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is { Get: not null, Set: null, CustomConverter: null, AttributeProvider: MemberInfo member }
                && IsAlwaysReadable(property.PropertyType)
                && member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition != JsonIgnoreCondition.WhenReading)
            {
                property.Set = SetterOf(member);
            }
        }
    }

    public static bool IsAlwaysReadable(Type type)
    {
        if (type.IsSZArray)
        {
            return IsAlwaysReadable(type.GetElementType()!);
        }

        if (type.IsGenericType && ListTypes.Contains(type.GetGenericTypeDefinition()))
        {
            return IsAlwaysReadable(type.GenericTypeArguments[0]);
        }

        Type value = Nullable.GetUnderlyingType(type) ?? type;
        return value.IsPrimitive || value.IsEnum || SimpleTypes.Contains(value);
    }

    private static Action<object, object?>? SetterOf(MemberInfo member)
    {
        if (member is PropertyInfo { SetMethod: { } setter } property)
        {
            // The application removed a public setter from the contract on purpose.
            return setter.IsPublic ? null : property.SetValue;
        }

        string name = member is FieldInfo ? member.Name : $"<{member.Name}>k__BackingField";
        FieldInfo? field = Array.Find(JsonMembers.FieldsOf(member.DeclaringType), one => one.Name == name);
        return field is { IsInitOnly: true } ? field.SetValue : null;
    }
}
