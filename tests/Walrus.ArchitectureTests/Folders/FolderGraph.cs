using Microsoft.CodeAnalysis.CSharp.Syntax;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Walrus.ArchitectureTests.Folders;

/// <summary>
/// Which folders of one project use which others: the first folder below the project counts, by the types that the compiled code names.
/// </summary>
internal sealed class FolderGraph
{
    private readonly SortedDictionary<(string From, string To), SortedSet<string>> _uses = [];

    /// <summary>Where the types of a project lie, by their full name in metadata; those of the project folder itself are in "".</summary>
    public static Dictionary<string, string> FoldersOf(IEnumerable<SourceFile> files, int depth = 1)
    {
        Dictionary<string, string> folders = new(StringComparer.Ordinal);
        foreach (SourceFile file in files)
        {
            string[] parts = file.Path.Split('/');
            foreach (MemberDeclarationSyntax type in file.Syntax.DescendantNodes(node => node is not BaseTypeDeclarationSyntax)
                .OfType<MemberDeclarationSyntax>())
            {
                if (NameOf(type) is { } name)
                {
                    folders.TryAdd(name, string.Join('/', parts[2..^1].Take(depth)));
                }
            }
        }

        return folders;
    }

    /// <summary>Adds what the types of an assembly use.</summary>
    public void Add(AssemblyDefinition assembly, IReadOnlyDictionary<string, string> folders)
    {
        foreach (TypeDefinition type in assembly.AllTypes())
        {
            string user = Outermost(type);
            if (!folders.TryGetValue(user, out string? from))
            {
                continue;
            }

            foreach (string used in UsedBy(type).SelectMany(Parts).Select(Outermost))
            {
                if (folders.TryGetValue(used, out string? to) && to != from)
                {
                    Add(from, to, $"{Short(user)} -> {Short(used)}");
                }
            }
        }
    }

    /// <summary>Adds one use.</summary>
    public void Add(string from, string to, string example)
    {
        if (!_uses.TryGetValue((from, to), out SortedSet<string>? examples))
        {
            _uses.Add((from, to), examples = new SortedSet<string>(StringComparer.Ordinal));
        }

        examples.Add(example);
    }

    /// <summary>The folders that use themselves by way of others.</summary>
    public IEnumerable<string> InCycles() =>
        _uses.Keys.Select(use => use.From).Distinct().Where(folder => ReachedFrom(folder).Contains(folder));

    /// <summary>Each use that is part of a circle, the least used first: there it is cut most easily.</summary>
    public IEnumerable<string> Circular() =>
        from use in _uses
        where ReachedFrom(use.Key.To).Contains(use.Key.From)
        orderby use.Value.Count
        select $"{use.Key.From} -> {use.Key.To}, {use.Value.Count} times: {string.Join(", ", use.Value.Take(5))}";

    /// <summary>The type references between the pairs of folders that <paramref name="matches"/> selects.</summary>
    public IEnumerable<string> References(Func<string, string, bool> matches) =>
        _uses.Where(use => matches(use.Key.From, use.Key.To))
            .Select(use => $"{use.Key.From} -> {use.Key.To}: {string.Join(", ", use.Value)}");

    private HashSet<string> ReachedFrom(string folder)
    {
        HashSet<string> reached = new(StringComparer.Ordinal);
        Queue<string> open = new([folder]);
        while (open.TryDequeue(out string? next))
        {
            foreach ((string from, string to) in _uses.Keys)
            {
                if (from == next && reached.Add(to))
                {
                    open.Enqueue(to);
                }
            }
        }

        return reached;
    }

    private static IEnumerable<TypeReference?> UsedBy(TypeDefinition type) =>
        type.Interfaces.Select(item => item.InterfaceType)
            .Append(type.BaseType)
            .Concat(type.Fields.Select(field => field.FieldType))
            .Concat(type.GenericParameters.SelectMany(parameter => parameter.Constraints).Select(constraint => constraint.ConstraintType))
            .Concat(type.Methods.SelectMany(UsedBy));

    private static IEnumerable<TypeReference?> UsedBy(MethodDefinition method)
    {
        IEnumerable<TypeReference?> used = method.Parameters.Select(parameter => parameter.ParameterType)
            .Append(method.ReturnType)
            .Concat(
                method.GenericParameters.SelectMany(parameter => parameter.Constraints).Select(constraint => constraint.ConstraintType));
        return !method.HasBody
            ? used
            : used.Concat(method.Body.Variables.Select(variable => variable.VariableType))
                .Concat(method.Body.ExceptionHandlers.Select(handler => handler.CatchType))
                .Concat(method.Body.Instructions.SelectMany(UsedBy));
    }

    private static IEnumerable<TypeReference?> UsedBy(Instruction instruction) => instruction.Operand switch
    {
        TypeReference type => [type],
        GenericInstanceMethod method => [method.DeclaringType, .. method.GenericArguments],
        MemberReference member => [member.DeclaringType],
        _ => [],
    };

    /// <summary>A type and what it is made of: its arguments, the elements of an array.</summary>
    private static IEnumerable<TypeReference> Parts(TypeReference? type) => type switch
    {
        null or GenericParameter => [],
        GenericInstanceType generic => [generic.ElementType, .. generic.GenericArguments.SelectMany(Parts)],
        TypeSpecification specification => Parts(specification.ElementType),
        _ => [type],
    };

    private static string Outermost(TypeReference type) => type.DeclaringType is { } outer ? Outermost(outer) : type.FullName;

    private static string Short(string name) => name[(name.LastIndexOf('.') + 1)..];

    private static string? NameOf(MemberDeclarationSyntax declaration)
    {
        (string? name, int arity) = declaration switch
        {
            TypeDeclarationSyntax type => (type.Identifier.Text, type.TypeParameterList?.Parameters.Count ?? 0),
            EnumDeclarationSyntax type => (type.Identifier.Text, 0),
            DelegateDeclarationSyntax type => (type.Identifier.Text, type.TypeParameterList?.Parameters.Count ?? 0),
            _ => (null, 0),
        };
        string? space = declaration.FirstAncestorOrSelf<BaseNamespaceDeclarationSyntax>()?.Name.ToString();
        return name is null ? null : (space is null ? "" : space + ".") + name + (arity > 0 ? $"`{arity}" : "");
    }
}
