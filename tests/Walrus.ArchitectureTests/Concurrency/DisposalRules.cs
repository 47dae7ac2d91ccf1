using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Concurrency;

/// <summary>What a test leaves running disturbs those after it.</summary>
internal static class DisposalRules
{
    /// <summary>Test classes whose asynchronous clean-up nobody calls.</summary>
    public static IEnumerable<string> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from type in file.Syntax.DescendantNodes().OfType<ClassDeclarationSyntax>()
        let bases = type.BaseList?.Types.Select(each => each.Type.ToString().Split('.')[^1]).ToArray() ?? []
        where bases.Contains("IAsyncDisposable") && !bases.Contains("IAsyncLifetime")
            && type.Members.OfType<MethodDeclarationSyntax>()
                .Any(method => method.AttributeLists.SelectMany(list => list.Attributes).Any(IsTest))
        select $"{file.At(type)}: {type.Identifier.Text}";

    private static bool IsTest(AttributeSyntax attribute) =>
        attribute.Name.ToString() is var name
        && (name.EndsWith("Fact", StringComparison.Ordinal) || name.EndsWith("Theory", StringComparison.Ordinal));
}
