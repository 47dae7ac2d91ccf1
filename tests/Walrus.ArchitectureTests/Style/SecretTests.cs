using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Style;

/// <summary>A record's generated ToString prints every property, and applications log their options.</summary>
public sealed partial class SecretTests
{
    [Fact]
    public void Records_WithASecret_OverrideToString() =>
        Check(Repository.Sources("src")).ShouldBeNone("These records would print a secret. Override ToString:");

    [Theory]
    [InlineData("record R(string Password);", 1)]
    [InlineData("record R { public string? RefreshToken { get; init; } }", 1)]
    [InlineData("record ProducerOptions { public string Address { get; init; } }", 1)]
    [InlineData("record R(string Password) { public override string ToString() => null; }", 0)]
    [InlineData("record R(bool UsedPassword);", 0)]
    public void Check_Record_IsFoundIfItsTextHasASecret(string code, int found) =>
        Check([SourceFile.Parse("src/R.cs", code)]).Count().ShouldBe(found);

    private static IEnumerable<string> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from record in file.Syntax.DescendantNodes().OfType<RecordDeclarationSyntax>()
        where !record.Members.OfType<MethodDeclarationSyntax>().Any(static method => method.Identifier.Text == nameof(ToString))
        from property in PropertiesOf(record)
        let name = $"{record.Identifier}.{property.Name}"
        where property.Type?.ToString() is "string" or "string?" && SecretName().IsMatch(name)
        select $"{file.At(record)}: {name}";

    private static IEnumerable<(TypeSyntax? Type, SyntaxToken Name)> PropertiesOf(RecordDeclarationSyntax record) =>
    [
        .. record.ParameterList?.Parameters.Select(static parameter => (parameter.Type, parameter.Identifier)) ?? [],
        .. record.Members.OfType<PropertyDeclarationSyntax>().Select(static property => (property.Type, property.Identifier)),
    ];

    [GeneratedRegex(@"(Password|Secret|Token|Credentials|ConnectionString|Options\.Address)$",
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex SecretName();
}
