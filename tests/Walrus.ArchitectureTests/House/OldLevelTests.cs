using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.House;

/// <summary>A node runs only from the baseline level, so only the readers of old data ask for a lower one.</summary>
public sealed class OldLevelTests
{
    private const int Baseline = 5;

    private static readonly string[] OldLevels = ["First", "One", "Two", "Three", "Four", "Five", "Baseline"];

    private static readonly string[] Readers =
    [
        "src/Walrus.Primitives/FormatLevel.cs",
        "src/Walrus.Cluster.Metadata/",
        "src/Walrus.Storage/Format/",
        "src/Walrus.Storage/Engine/EngineOpener.cs",
        "src/Walrus.Peers/Handshake/",
        "src/Walrus.Backup/Restoring/AccessPlan.cs",
        "src/Walrus.Protocol/Backups/BackupManifest.cs",
        "src/Walrus.Broker/Node/Clustering/BaselineUpgrade.cs",
        "src/Walrus.Broker/Node/NodeStore.cs",
    ];

    [Fact]
    public void Sources_OutsideTheReadersOfOldData_AskForNoOldLevel() =>
        Repository.Sources("src")
            .Where(static file => !Readers.Any(reader => file.Path.StartsWith(reader, StringComparison.Ordinal)))
            .SelectMany(FindOldLevels)
            .ShouldBeNone("Every running cluster has the baseline level. Remove the check.");

    [Theory]
    [InlineData("state.Level < FormatLevel.Five", 1)]
    [InlineData("state.Level == FormatLevel.First", 1)]
    [InlineData("cluster.Level >= 3", 1)]
    [InlineData("2 > state.Level.Value", 1)]
    [InlineData("state.Level < new FormatLevel(4)", 1)]
    [InlineData("state.Level >= FormatLevel.Six", 0)]
    [InlineData("cluster.Level >= 6", 0)]
    [InlineData("batch.Count < 3", 0)]
    public void Check_OfAnExpression_FindsOnlyOldLevels(string expression, int found) =>
        FindOldLevels(SourceFile.Parse("src/Walrus.Broker/A.cs", $"class A {{ bool B => {expression}; }}")).Count().ShouldBe(found);

    private static IEnumerable<string> FindOldLevels(SourceFile file) =>
        file.Syntax.DescendantNodes().Where(NamesOldLevel).Select(node => $"{file.At(node)}: {node}");

    private static bool NamesOldLevel(SyntaxNode node) => node switch
    {
        MemberAccessExpressionSyntax { Expression: IdentifierNameSyntax { Identifier.Text: "FormatLevel" } } member =>
            OldLevels.Contains(member.Name.Identifier.Text),
        ObjectCreationExpressionSyntax { Type: IdentifierNameSyntax { Identifier.Text: "FormatLevel" } } creation =>
            creation.ArgumentList is { Arguments: [var argument] } && IsOldNumber(argument.Expression),
        BinaryExpressionSyntax binary when !binary.IsKind(SyntaxKind.CoalesceExpression) =>
            (IsLevel(binary.Left) && IsOldNumber(binary.Right)) || (IsLevel(binary.Right) && IsOldNumber(binary.Left)),
        _ => false,
    };

    private static bool IsLevel(ExpressionSyntax expression) => expression switch
    {
        MemberAccessExpressionSyntax { Name.Identifier.Text: "Value" } value => IsLevel(value.Expression),
        MemberAccessExpressionSyntax member => member.Name.Identifier.Text == "Level",
        _ => false,
    };

    private static bool IsOldNumber(ExpressionSyntax expression) =>
        expression is LiteralExpressionSyntax { Token.Value: int and <= Baseline };
}
