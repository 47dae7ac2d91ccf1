using System.Collections.Frozen;
using System.Text.RegularExpressions;

namespace Walrus.Schemas;

/// <summary>The field types, with their numbers in <c>descriptor.proto</c>.</summary>
internal enum ProtoType
{
    /// <summary>A message or an enum that the linker has not resolved yet.</summary>
    Named = 0,
    Double = 1,
    Float = 2,
    Int64 = 3,
    Uint64 = 4,
    Int32 = 5,
    Fixed64 = 6,
    Fixed32 = 7,
    Bool = 8,
    String = 9,
    Group = 10,
    Message = 11,
    Bytes = 12,
    Uint32 = 13,
    Enum = 14,
    Sfixed32 = 15,
    Sfixed64 = 16,
    Sint32 = 17,
    Sint64 = 18,
}

/// <summary>The label that a field has in <c>.proto</c> text.</summary>
internal enum ProtoLabel
{
    None = 0,
    Optional = 1,
    Required = 2,
    Repeated = 3,
}

/// <summary>A field of a message, or an extension.</summary>
internal sealed partial class ProtoField : ProtoMember
{
    public const int NumberMax = (1 << 29) - 1;

    private static readonly FrozenDictionary<string, ProtoType> Scalars = Enum.GetValues<ProtoType>()
        .Except([ProtoType.Named, ProtoType.Group, ProtoType.Message, ProtoType.Enum])
        .ToFrozenDictionary(static type => type.ToString().ToLowerInvariant(), StringComparer.Ordinal);

    public ProtoLabel Label { get; set; }

    public ProtoType Type { get; set; }

    /// <summary>The name of a message or enum type as written, for the linker to resolve.</summary>
    public string? TypeName { get; set; }

    /// <summary>The message or enum type. Null for a scalar.</summary>
    public ProtoDeclaration? NamedType { get; set; }

    public string? ExtendeeName { get; set; }

    public ProtoMessage? Extendee { get; set; }

    /// <summary>The declared oneof. The synthetic oneof of a proto3 <c>optional</c> field exists only in descriptors.</summary>
    public ProtoOneof? Oneof { get; set; }

    public ProtoToken? Default { get; set; }

    public string? JsonName { get; set; }

    /// <summary>Whether a message value is encoded like a group. Set by the linker.</summary>
    public bool IsDelimited { get; set; }

    /// <summary>Whether the zero value is the same as no value. Set by the linker.</summary>
    public bool HasImplicitPresence { get; set; }

    /// <summary>Whether the label or a feature of editions requires a value. Set by the linker.</summary>
    public bool IsRequired { get; set; }

    public bool IsRepeated => Label == ProtoLabel.Repeated;

    public ProtoMessage? Message => NamedType as ProtoMessage;

    /// <summary>The keyword of a scalar type, or the full name of any other type.</summary>
    public string TypeText => NamedType?.Symbol.ToString() ?? Type.ToString().ToLowerInvariant();

    /// <summary>The fields of the entry type, or null if this field is not a map.</summary>
    public (ProtoField Key, ProtoField Value)? Map =>
        IsRepeated && Message is { IsMapEntry: true, Fields: [{ CanBeMapKey: true } key, { IsRepeated: false } value] }
            ? (key, value)
            : null;

    public bool CanBeMapKey =>
        !IsRepeated && TypeName is null && Type is not (ProtoType.Double or ProtoType.Float or ProtoType.Bytes or ProtoType.Group);

    public string DefaultJsonName => WordStart.Replace(Name, static start => start.Value.TrimStart('_').ToUpperInvariant());

    public string MapEntryName => Capitalize(DefaultJsonName) + "Entry";

    /// <summary>Underscores stay before a character that protoc does not allow in a name, as they did in stored schemas.</summary>
    [GeneratedRegex("(?<!_)_+([0-9A-Za-z]|$)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex WordStart { get; }

    public static string Capitalize(string word) => word.Length == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..];

    /// <summary>Sets the type from its name in <c>.proto</c> text.</summary>
    public void SetType(string name)
    {
        Type = Scalars.GetValueOrDefault(name);
        TypeName = Type == ProtoType.Named ? name : null;
    }
}
