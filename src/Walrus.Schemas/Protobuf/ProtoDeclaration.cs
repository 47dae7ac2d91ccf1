namespace Walrus.Schemas;

/// <summary>A named part of a <c>.proto</c> file.</summary>
internal abstract class ProtoDeclaration
{
    public string Name { get; set; } = "";

    /// <summary>The line in the text, or 0 if the declaration comes from a binary descriptor.</summary>
    public int Line { get; init; }

    /// <summary>Null if the declaration has no options.</summary>
    public ProtoOptions? Options { get; set; }

    /// <summary>The full name of a type or an extension, or the package of a file. Set by the linker.</summary>
    public ProtoSymbol Symbol { get; set; } = null!;

    /// <summary>The file of a declaration that has a <see cref="Symbol"/>. Set by the linker.</summary>
    public ProtoFile File { get; set; } = null!;

    public SchemaException Error(string problem) => new(Line > 0 ? $"line {Line}: {problem}" : problem);
}

/// <summary>A file or a message.</summary>
internal abstract class ProtoScope : ProtoDeclaration
{
    public List<ProtoMessage> Messages { get; } = [];

    public List<ProtoEnum> Enums { get; } = [];

    public List<ProtoField> Extensions { get; } = [];

    /// <summary>Returns this scope and the messages in it at any depth, outer ones first.</summary>
    public List<ProtoScope> AllScopes()
    {
        List<ProtoScope> scopes = [this];
        for (int index = 0; index < scopes.Count; index++)
        {
            scopes.AddRange(scopes[index].Messages);
        }

        return scopes;
    }
}

/// <summary>The versions of the language, with their numbers in <c>descriptor.proto</c>.</summary>
internal enum ProtoEdition
{
    Proto2 = 998,
    Proto3 = 999,
    Edition2023 = 1000,
    Edition2024 = 1001,
}

internal enum ProtoImportKind
{
    Plain,
    Public,
    Weak,
    Option,
}

internal enum ProtoVisibility
{
    Unset = 0,
    Local = 1,
    Export = 2,
}

internal sealed record ProtoImport(string Path, ProtoImportKind Kind);

internal sealed class ProtoFile : ProtoScope
{
    /// <summary>The file name that Confluent's registry gives to every schema.</summary>
    public const string RootName = "default";

    public ProtoEdition Edition { get; set; } = ProtoEdition.Proto2;

    public bool UsesEditions => Edition >= ProtoEdition.Edition2023;

    public string Package { get; set; } = "";

    public List<ProtoImport> Imports { get; } = [];

    public List<ProtoService> Services { get; } = [];

    /// <summary>Returns every declaration of the file, with the scope in which its names are resolved.</summary>
    public IEnumerable<(ProtoDeclaration Declaration, ProtoScope Scope)> AllDeclarations()
    {
        foreach (ProtoScope scope in AllScopes())
        {
            ProtoDeclaration[] members = scope is ProtoMessage message
                ? [.. message.Fields, .. message.Oneofs, .. message.ExtensionRanges]
                : [this, .. Services, .. Services.SelectMany(static service => service.Methods)];
            IEnumerable<ProtoEnumValue> values = scope.Enums.SelectMany(static type => type.Values);
            foreach (ProtoDeclaration member in members.Concat(scope.Messages).Concat(scope.Enums).Concat(values).Concat(scope.Extensions))
            {
                yield return (member, scope);
            }
        }
    }
}

internal sealed class ProtoMessage : ProtoScope
{
    private Dictionary<int, ProtoField>? _byNumber;
    private Dictionary<string, ProtoField>? _byName;
    private ILookup<string, ProtoField>? _byJsonName;

    public string FullName => Symbol.ToString()[1..];

    public List<ProtoField> Fields { get; } = [];

    public List<ProtoOneof> Oneofs { get; } = [];

    public List<ProtoRange> ExtensionRanges { get; } = [];

    public ProtoReserved Reserved { get; } = new();

    public ProtoVisibility Visibility { get; set; }

    public bool IsMapEntry { get; set; }

    public bool IsMessageSet { get; set; }

    /// <summary>The number that <c>max</c> means in a range.</summary>
    public int NumberMax => IsMessageSet ? int.MaxValue - 1 : ProtoField.NumberMax;

    public ProtoField? FindField(int number) =>
        (_byNumber ??= Fields.DistinctBy(static one => one.Number).ToDictionary(static one => one.Number)).GetValueOrDefault(number);

    public ProtoField? FindField(string name)
    {
        _byName ??= Fields.DistinctBy(static one => one.Name, StringComparer.Ordinal)
            .ToDictionary(static one => one.Name, StringComparer.Ordinal);
        return _byName.GetValueOrDefault(name);
    }

    public ProtoField? FindJsonField(string name) =>
        (_byJsonName ??= Fields.ToLookup(static one => one.JsonName ?? one.DefaultJsonName, StringComparer.Ordinal))[name].FirstOrDefault();
}

internal sealed class ProtoOneof : ProtoDeclaration;

/// <summary>An inclusive range of numbers. <see cref="int.MaxValue"/> means <c>max</c>.</summary>
internal sealed class ProtoRange(int first, int last) : ProtoDeclaration
{
    public int First => first;

    public int Last => last;
}

internal sealed class ProtoReserved
{
    public List<ProtoRange> Ranges { get; } = [];

    public List<string> Names { get; } = [];
}

/// <summary>A field or an enum value.</summary>
internal abstract class ProtoMember : ProtoDeclaration
{
    public int Number { get; set; }
}

internal sealed class ProtoEnum : ProtoDeclaration
{
    private ILookup<int, ProtoEnumValue>? _byNumber;
    private ILookup<string, ProtoEnumValue>? _byName;

    public List<ProtoEnumValue> Values { get; } = [];

    public ProtoReserved Reserved { get; } = new();

    public ProtoVisibility Visibility { get; set; }

    public ProtoEnumValue? FindValue(int number) => (_byNumber ??= Values.ToLookup(static one => one.Number))[number].FirstOrDefault();

    public ProtoEnumValue? FindValue(string name) =>
        (_byName ??= Values.ToLookup(static one => one.Name, StringComparer.Ordinal))[name].FirstOrDefault();
}

internal sealed class ProtoEnumValue : ProtoMember;

internal sealed class ProtoService : ProtoDeclaration
{
    public List<ProtoMethod> Methods { get; } = [];
}

internal sealed class ProtoMethod : ProtoDeclaration
{
    public required ProtoParameter Input { get; init; }

    public required ProtoParameter Output { get; init; }
}

/// <summary>The request or the response of a method.</summary>
internal sealed record ProtoParameter(bool IsStream, string TypeName)
{
    /// <summary>Set by the linker.</summary>
    public ProtoMessage Message { get; set; } = null!;
}
