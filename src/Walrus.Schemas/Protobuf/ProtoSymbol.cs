namespace Walrus.Schemas;

/// <summary>A node in the tree of full names. The tree shares prefixes, so a long package name is stored only once.</summary>
internal sealed class ProtoSymbol(ProtoSymbol? parent, string name)
{
    private Dictionary<string, ProtoSymbol>? _children;

    public ProtoSymbol? Parent => parent;

    public string Name => name;

    /// <summary>The length of the full name.</summary>
    public int Length { get; } = parent is null ? 0 : parent.Length + 1 + name.Length;

    /// <summary>Several files can declare one name, such as a package, or a type in two versions of a file.</summary>
    public List<ProtoDeclaration> Declarations { get; } = [];

    public IReadOnlyCollection<ProtoSymbol> Children => (IReadOnlyCollection<ProtoSymbol>?)_children?.Values ?? [];

    public ProtoSymbol? FindChild(string child) => _children?.GetValueOrDefault(child);

    /// <summary>Adds a declaration of the name <paramref name="child"/> in this scope, and returns its symbol.</summary>
    public ProtoSymbol Declare(string child, ProtoDeclaration declaration)
    {
        SchemaException.Require(Length <= SchemaLimits.SubjectBytesMax * 2, "a message's name is too long or nested too deeply");
        _children ??= new(StringComparer.Ordinal);
        ProtoSymbol symbol = _children[child] = FindChild(child) ?? new ProtoSymbol(this, child);
        symbol.Declarations.Add(declaration);
        return symbol;
    }

    /// <summary>Returns this scope and the enclosing ones, from the inside out.</summary>
    public IEnumerable<ProtoSymbol> Outwards()
    {
        for (ProtoSymbol? scope = this; scope is not null; scope = scope.Parent)
        {
            yield return scope;
        }
    }

    /// <summary>Returns the full name with its leading dot, such as <c>.shop.Order</c>.</summary>
    public override string ToString() => string.Create(Length, this, static (text, symbol) =>
    {
        for (; symbol.Parent is { } scope; symbol = scope)
        {
            text[scope.Length] = '.';
            symbol.Name.CopyTo(text[(scope.Length + 1)..]);
        }
    });
}
