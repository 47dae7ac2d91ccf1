namespace Walrus.Client;

/// <summary>
/// Gives a type other names than that of its class. Records of the type are written with the first name. A handler or a reader of the type
/// takes the records with any of these names, or with the name of the class.
/// </summary>
/// <param name="name">The name to write, such as the name that the class had before.</param>
/// <param name="furtherNames">Further names to read.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Enum | AttributeTargets.Interface, Inherited = false)]
public sealed class RecordTypeNameAttribute(string name, params string[] furtherNames) : Attribute
{
    /// <summary>The header with the name of a JSON value's type.</summary>
    public const string Header = "walrus-type";

    /// <summary>The name to write.</summary>
    public string Name { get; } = name;

    /// <summary>Further names to read.</summary>
    public IReadOnlyList<string> FurtherNames { get; } = furtherNames;
}
