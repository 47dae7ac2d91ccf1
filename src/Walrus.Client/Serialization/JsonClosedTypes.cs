using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Client;

/// <summary>Names the cases of a <c>closed</c> type that has no names of its own.</summary>
/// <remarks>The option <c>InferClosedTypePolymorphism</c> would reject every JSON context that was generated without it.</remarks>
/// <param name="resolver">The application's metadata, without these changes.</param>
internal sealed class JsonClosedTypes(IJsonTypeInfoResolver resolver)
{
    public static bool IsClosed(Type type) => type.IsDefined(typeof(IsClosedTypeAttribute), inherit: false);

    public void AddTo(JsonTypeInfo contract)
    {
        if (contract is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null or { DerivedTypes.Count: 0 } })
        {
            return;
        }

        foreach (Type one in CasesOf(contract.Type).Where(one => resolver.GetTypeInfo(one, contract.Options) is not null))
        {
            contract.PolymorphismOptions ??= new();
            string name = ClassNames.WithoutEnclosing(ClassNames.Declared(one).FirstOrDefault() ?? one.Name);
            contract.PolymorphismOptions.DerivedTypes.Add(new JsonDerivedType(one, name));
        }
    }

    private static IEnumerable<Type> CasesOf(Type type)
    {
        Type[] derived = type.GetCustomAttribute<IsClosedTypeAttribute>(inherit: false)?.DerivedTypes ?? [];
        return derived.Select(one => one.ContainsGenericParameters ? Construct(one, type) : one)
            .OfType<Type>()
            .Where(type.IsAssignableFrom)
            .SelectMany(static one => one.IsAbstract ? CasesOf(one) : [one]);
    }

    /// <summary>Gives a generic case the type arguments of its closed type. Returns null if they do not fit.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "A case that the application creates is kept.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "A case that the application creates is compiled.")]
    private static Type? Construct(Type generic, Type closed)
    {
        Type[] passed = generic.BaseType!.GenericTypeArguments;
        IEnumerable<int> positions = generic.GetGenericArguments().Select(parameter => Array.IndexOf(passed, parameter));
        try
        {
            return generic.MakeGenericType([.. positions.Select(position => closed.GenericTypeArguments.ElementAt(position))]);
        }
        catch (Exception unfit) when (unfit is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
