using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Style;

/// <summary>
/// Checks the code style rules of .editorconfig. <c>EnforceCodeStyleInBuild</c> would do the same, but it also runs the style analyzers
/// that are turned off, which take half of all analysis time.
/// </summary>
internal static class StyleRules
{
    public static IEnumerable<string> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from node in file.Syntax.DescendantNodes()
        let problem = FindProblem(node)
        where problem is not null
        select $"{file.At(node)}: {problem}";

    private static string? FindProblem(SyntaxNode node) => node switch
    {
        NamespaceDeclarationSyntax => "use a file-scoped namespace (IDE0161)",
        UsingDirectiveSyntax { Parent: not CompilationUnitSyntax } => "move the using directive above the namespace (IDE0065)",
        MemberDeclarationSyntax member when LacksAccessibility(member) => "add an accessibility modifier (IDE0040)",
        VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax field } variable => CheckName(field, variable.Identifier.Text),
        _ => BodyOf(node) is not (null or BlockSyntax) ? "add braces (IDE0011)" : null,
    };

    /// <summary>The statement that needs braces, or null. <c>else if</c> and stacked <c>using</c> or <c>fixed</c> need none.</summary>
    private static StatementSyntax? BodyOf(SyntaxNode node) => node switch
    {
        IfStatementSyntax statement => statement.Statement,
        ElseClauseSyntax { Statement: not IfStatementSyntax } clause => clause.Statement,
        ForStatementSyntax statement => statement.Statement,
        CommonForEachStatementSyntax statement => statement.Statement,
        WhileStatementSyntax statement => statement.Statement,
        DoStatementSyntax statement => statement.Statement,
        LockStatementSyntax statement => statement.Statement,
        UsingStatementSyntax { Statement: not UsingStatementSyntax } statement => statement.Statement,
        FixedStatementSyntax { Statement: not FixedStatementSyntax } statement => statement.Statement,
        _ => null,
    };

    private static bool LacksAccessibility(MemberDeclarationSyntax member) =>
        member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax or BaseFieldDeclarationSyntax or ConstructorDeclarationSyntax
            or MethodDeclarationSyntax { ExplicitInterfaceSpecifier: null }
            or BasePropertyDeclarationSyntax { ExplicitInterfaceSpecifier: null }
        && member is not ExtensionBlockDeclarationSyntax
        && member.Parent is not InterfaceDeclarationSyntax
        && !(member is ConstructorDeclarationSyntax && member.Modifiers.Any(SyntaxKind.StaticKeyword))
        && !member.Modifiers.Any(static token => SyntaxFacts.IsAccessibilityModifier(token.Kind()) || token.IsKind(SyntaxKind.FileKeyword));

    private static string? CheckName(FieldDeclarationSyntax field, string name)
    {
        if (Has(SyntaxKind.ConstKeyword) || (Has(SyntaxKind.StaticKeyword) && Has(SyntaxKind.ReadOnlyKeyword)))
        {
            return char.IsUpper(name[0]) ? null : $"write {name} in PascalCase (IDE1006)";
        }

        bool isPrivate = Has(SyntaxKind.PrivateKeyword) && !Has(SyntaxKind.ProtectedKeyword);
        return !isPrivate || (name is ['_', var first, ..] && char.IsLower(first)) ? null : $"write {name} as _camelCase (IDE1006)";

        bool Has(SyntaxKind modifier) => field.Modifiers.Any(modifier);
    }
}
