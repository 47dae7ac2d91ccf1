using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>Creates the objects of a class whose constructors System.Text.Json cannot use.</summary>
internal static class JsonConstructors
{
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the metadata of a constructor, the producer throws.")]
    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "The application creates this type, so it is kept.")]
    public static void AddTo(JsonTypeInfo contract)
    {
        Type type = contract.Type;
        if (type.IsAbstract || JsonMembers.IsFramework(type) || IsUsable(contract))
        {
            return;
        }

        if (IsEnumeration(type))
        {
            Refuse(contract, "has fixed instances, and a copy would equal none of them. Add a JsonConverter, or override Equals.");
        }
        else if (type.GetConstructor(AnyInstance, []) is { } parameterless)
        {
            contract.CreateObject = () => parameterless.Invoke([]);
        }
        else if (IsAllStored(contract))
        {
            contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(type);
            RequireMembers(contract);
        }
        else
        {
            Refuse(contract, "has no constructor for JSON. Name each parameter after its member, or add a private parameterless one.");
        }
    }

    public static bool IsUsable(JsonTypeInfo contract)
    {
        if (contract.ConstructorAttributeProvider is not ConstructorInfo constructor)
        {
            return contract.CreateObject is not null;
        }

        int bound = contract.Properties.Count(static property => property.AssociatedParameter is { IsMemberInitializer: false });
        return bound == constructor.GetParameters().Length;
    }

    private static void Refuse(JsonTypeInfo contract, string problem) =>
        contract.CreateObject = () => throw new NotSupportedException($"{contract.Type.Name} {problem}");

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Without the metadata of members, the check only finds less.")]
    private static bool IsEnumeration(Type type) =>
        Array.Exists(type.GetFields(BindingFlags.Static | BindingFlags.Public), field => field.FieldType == type)
        && type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType == typeof(object);

    private static bool IsAllStored(JsonTypeInfo contract)
    {
        FieldInfo?[] stored = [.. contract.Properties.Where(static one => one.Set is not null).Select(JsonMembers.FieldOf)];
        return JsonMembers.FieldsOf(contract.Type).All(field => Array.Exists(stored, one => IsSame(one, field)));

        static bool IsSame(FieldInfo? one, FieldInfo other) => one?.Name == other.Name && one.DeclaringType == other.DeclaringType;
    }

    /// <summary>No initializer has run, so a member that an older record lacks would not get its default.</summary>
    private static void RequireMembers(JsonTypeInfo contract)
    {
        JsonIgnoreCondition omitted = contract.Options.DefaultIgnoreCondition;
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            bool mayBeOmitted = omitted == JsonIgnoreCondition.WhenWritingDefault
                || (omitted == JsonIgnoreCondition.WhenWritingNull && property.IsGetNullable)
                || property.ShouldSerialize is not null;
            property.IsRequired |= !mayBeOmitted && property is { Get: not null, Set: not null, IsExtensionData: false };
        }
    }
}
