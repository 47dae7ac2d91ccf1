using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Sizes;

/// <summary>Methods fit a screen.</summary>
internal static class SizeRules
{
    /// <summary>Lines of one method, from its signature to its closing brace.</summary>
    public const int MethodLinesMax = 70;

    public static IEnumerable<string> CheckMethods(IEnumerable<SourceFile> files) =>
        from file in files
        from node in file.Syntax.DescendantNodes().Where(IsMethod)
        let lines = Lines(node.GetLocation())
        where lines > MethodLinesMax
        select $"{file.At(node)}: {lines} lines";

    private static bool IsMethod(SyntaxNode node) =>
        node is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax or LocalFunctionStatementSyntax
            or AnonymousFunctionExpressionSyntax;

    private static int Lines(Location location)
    {
        FileLinePositionSpan span = location.GetLineSpan();
        return span.EndLinePosition.Line - span.StartLinePosition.Line + 1;
    }
}
