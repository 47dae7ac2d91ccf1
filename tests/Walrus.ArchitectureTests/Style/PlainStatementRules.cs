using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.ArchitectureTests.Style;

/// <summary>Finds an await inside a conditional expression, and a tuple assignment of more than two unrelated values.</summary>
internal static class PlainStatementRules
{
    private const int TupleValuesMax = 2;

    /// <summary>Returns one line for each construct.</summary>
    public static IEnumerable<string> Check(SourceFile file) =>
        from node in file.Syntax.DescendantNodes()
        let problem = FindProblem(node)
        where problem is not null
        select $"{file.At(node)}: {problem}";

    private static string? FindProblem(SyntaxNode node) => node switch
    {
        AwaitExpressionSyntax when IsInConditional(node) => "await inside a conditional expression; use an if statement",
        AssignmentExpressionSyntax assignment when AssignsUnrelatedValues(assignment) => "tuple assignment; assign one value on each line",
        _ => null,
    };

    /// <summary>An await in a lambda belongs to that lambda, and not to an expression around it.</summary>
    private static bool IsInConditional(SyntaxNode node) => node.Ancestors()
        .TakeWhile(static ancestor => ancestor is not AnonymousFunctionExpressionSyntax)
        .Any(static ancestor => ancestor is ConditionalExpressionSyntax);

    /// <summary>Values are related if they come from one expression, are stored as one tuple, or only change places.</summary>
    private static bool AssignsUnrelatedValues(AssignmentExpressionSyntax assignment)
    {
        if (assignment is not { Left: TupleExpressionSyntax or DeclarationExpressionSyntax, Right: TupleExpressionSyntax })
        {
            return false;
        }

        List<(string Target, string Value)> pairs = [.. Pair(assignment.Left, assignment.Right)];
        HashSet<string> targets = [.. pairs.Select(static pair => pair.Target)];
        bool isRotation = targets.SetEquals(pairs.Select(static pair => pair.Value));
        return pairs.Count > TupleValuesMax && !isRotation;
    }

    /// <summary>Pairs each target with its value, through nested tuples.</summary>
    private static IEnumerable<(string Target, string Value)> Pair(SyntaxNode target, SyntaxNode value)
    {
        SyntaxNode[] targets = ElementsOf(target);
        SyntaxNode[] values = ElementsOf(value);
        if (targets.Length == 0 || values.Length == 0)
        {
            return [(target.ToString(), value.ToString())];
        }

        return targets.Zip(values).SelectMany(static pair => Pair(pair.First, pair.Second));
    }

    private static SyntaxNode[] ElementsOf(SyntaxNode node) => node switch
    {
        TupleExpressionSyntax tuple => [.. tuple.Arguments.Select(static argument => argument.Expression)],
        DeclarationExpressionSyntax declaration => ElementsOf(declaration.Designation),
        ParenthesizedVariableDesignationSyntax designation => [.. designation.Variables],
        _ => [],
    };
}
