namespace Walrus.Schemas;

/// <summary>Resolves the names in one file. <paramref name="files"/> are the files visible from it, starting with itself.</summary>
internal sealed class ProtobufResolver(ProtoSymbol root, List<ProtoFile> files, SchemaBudget budget)
{
    private readonly HashSet<ProtoFile> _visible = [.. files];

    public ProtoDeclaration? FindType(string name, ProtoSymbol scope) =>
        Find(name, scope, one => one is ProtoMessage or ProtoEnum && _visible.Contains(one.File));

    public bool IsVisible(string name, ProtoSymbol scope) => Find(name, scope, one => _visible.Contains(one.File)) is not null;

    /// <summary>Finds an extension of a message. Stored schemas can use one from a file that they import only indirectly.</summary>
    public ProtoField? FindExtension(string name, ProtoSymbol scope, ProtoSymbol? extendee) =>
        Find(name, scope, one => one is ProtoField { Extendee: { } extended } && extended.Symbol == extendee) as ProtoField;

    /// <summary>Returns the symbol in this schema's tree that has the full name of <paramref name="message"/>, or null.</summary>
    public ProtoSymbol? SymbolOf(ProtoMessage message) => Descend(root, message.Symbol.ToString()[1..].Split('.'), ignoresCase: false);

    /// <summary>Returns the full name of an extension, with a leading dot only if a nearer name would otherwise hide it.</summary>
    public string NameOf(ProtoField extension, ProtoSymbol scope)
    {
        string name = extension.Symbol.ToString();
        string[] parts = name[1..].Split('.', 2);
        bool isHidden = scope.Outwards().SkipLast(1).Any(inner => Select(inner.FindChild(parts[0]), Hides) is not null);
        return isHidden ? name : name[1..];

        bool Hides(ProtoDeclaration other) => _visible.Contains(other.File) && (parts.Length == 1 || other is not ProtoField);
    }

    /// <summary>
    /// Searches from the innermost scope outwards, as protoc does. Where protoc would fail, it also tries the packages of the imports, and
    /// then ignores case: release 0.1.1536 accepted such names.
    /// </summary>
    private ProtoDeclaration? Find(string name, ProtoSymbol scope, Func<ProtoDeclaration, bool> fits)
    {
        budget.SpendOn(name);
        bool isAbsolute = name.StartsWith('.');
        string[] parts = name[(isAbsolute ? 1 : 0)..].Split('.');
        IEnumerable<ProtoSymbol> scopes = isAbsolute
            ? scope.Outwards().Prepend(root)
            : scope.Outwards().Concat(files.SelectMany(static file => file.Symbol.Outwards()));
        return Search(ignoresCase: false) ?? Search(ignoresCase: true);

        ProtoDeclaration? Search(bool ignoresCase) =>
            scopes.Select(start => Select(Descend(start, parts, ignoresCase), fits)).FirstOrDefault(static found => found is not null);
    }

    private ProtoSymbol? Descend(ProtoSymbol? symbol, string[] parts, bool ignoresCase)
    {
        for (int index = 0; index < parts.Length && symbol is not null; index++)
        {
            string part = parts[index];
            budget.SpendOn(part, times: ignoresCase ? 1 + symbol.Children.Count : 1);
            symbol = ignoresCase
                ? symbol.Children.FirstOrDefault(child =>
                    child.Name.Equals(part, StringComparison.OrdinalIgnoreCase) && child.Declarations[0] is not ProtoField)
                : symbol.FindChild(part);
        }

        return symbol;
    }

    /// <summary>Chooses among the declarations of one name. The file's own declaration wins.</summary>
    private ProtoDeclaration? Select(ProtoSymbol? symbol, Func<ProtoDeclaration, bool> fits)
    {
        budget.Spend(symbol?.Declarations.Count ?? 0);
        return symbol?.Declarations.Where(fits).MinBy(one => one.File == files[0] ? 0 : 1);
    }
}
