using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Concurrency;

/// <summary>What a test leaves running disturbs those after it.</summary>
internal static class DisposalRules
{
    /// <summary>Test classes and fixtures with a <c>Dispose</c> that xUnit never calls.</summary>
    public static IEnumerable<string> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from type in file.Syntax.DescendantNodes().OfType<ClassDeclarationSyntax>()
        let bases = type.BaseList?.Types.Select(each => each.Type.ToString().Split('.')[^1]).ToArray() ?? []
        let hasTests = type.Members.SelectMany(member => member.AttributeLists).SelectMany(list => list.Attributes).Any(IsTest)
        where bases.Contains("IDisposable") && (bases.Contains("IAsyncLifetime") || (hasTests && bases.Contains("IAsyncDisposable")))
        select $"{file.At(type)}: {type.Identifier.Text}";

    private static bool IsTest(AttributeSyntax attribute) =>
        attribute.Name.ToString() is var name
        && (name.EndsWith("Fact", StringComparison.Ordinal) || name.EndsWith("Theory", StringComparison.Ordinal));
}
