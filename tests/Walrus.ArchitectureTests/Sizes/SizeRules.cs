using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Sizes;

/// <summary>Lines and methods fit a screen.</summary>
internal static class SizeRules
{
    /// <summary>Lines of one method, from its signature to its closing brace.</summary>
    public const int MethodLinesMax = 70;

    /// <summary>The limit of .editorconfig.</summary>
    public const int ColumnsMax = 140;

    /// <summary>Lines that are too long. Raw string literals are exempt, because wrapping would change their value.</summary>
    public static IEnumerable<string> CheckLines(IEnumerable<SourceFile> files) =>
        from file in files
        from line in file.Syntax.SyntaxTree.GetText().Lines
        where line.Span.Length > ColumnsMax && !IsInRawString(file.Syntax.FindToken(line.Start + (line.Span.Length / 2)))
        select $"{file.Path}:{line.LineNumber + 1}: {line.Span.Length} columns";

    public static IEnumerable<string> CheckMethods(IEnumerable<SourceFile> files) =>
        from file in files
        from node in file.Syntax.DescendantNodes().Where(IsMethod)
        let lines = Lines(node.GetLocation())
        where lines > MethodLinesMax
        select $"{file.At(node)}: {lines} lines";

    private static bool IsInRawString(SyntaxToken token) => token.Parent!.AncestorsAndSelf()
        .Where(node => node is LiteralExpressionSyntax or InterpolatedStringExpressionSyntax)
        .Any(node => node.GetFirstToken().Text.TrimStart('$').StartsWith("\"\"\"", StringComparison.Ordinal));

    private static bool IsMethod(SyntaxNode node) =>
        node is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax or LocalFunctionStatementSyntax
            or AnonymousFunctionExpressionSyntax;

    private static int Lines(Location location)
    {
        FileLinePositionSpan span = location.GetLineSpan();
        return span.EndLinePosition.Line - span.StartLinePosition.Line + 1;
    }
}
