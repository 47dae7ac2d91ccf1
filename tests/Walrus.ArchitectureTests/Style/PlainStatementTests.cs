namespace Walrus.ArchitectureTests.Style;

public sealed class PlainStatementTests
{
    private const string BaselinePath = "tests/Walrus.ArchitectureTests/Style/plain-statements.baseline";

    private static readonly bool IsAccepting = Environment.GetEnvironmentVariable("WALRUS_ACCEPT") == "1";

    [Fact]
    public void Statements_InSource_ArePlainBeyondTheBaseline() =>
        new Baseline(Repository.Read(BaselinePath)).FindExcess(FindViolations())
            .ShouldBeNone($"These files have more dense statements than {BaselinePath} allows. Rewrite the new ones:");

    [Fact]
    public void Baseline_OfSource_AllowsNoMoreThanIsLeft()
    {
        ILookup<string, string> violations = FindViolations();
        if (IsAccepting)
        {
            string shrunk = new Baseline(Repository.Read(BaselinePath)).Shrink(violations);
            File.WriteAllText(Path.Combine(Repository.Root, BaselinePath), shrunk);
        }

        new Baseline(Repository.Read(BaselinePath)).FindOutdated(violations)
            .ShouldBeNone($"Lower these entries of {BaselinePath} with `make accept-baseline`:");
    }

    [Theory]
    [InlineData("x = a ? await B() : c;", 1)]
    [InlineData("x = a ? b : M(await C());", 1)]
    [InlineData("x = await A() is { } a ? a : b;", 1)]
    [InlineData("x = a ? await B() : c ? await D() : e;", 2)]
    [InlineData("x = a ? async () => b ? await C() : d : null;", 1)]
    [InlineData("x = a ? async () => await B() : null;", 0)]
    [InlineData("x = await (a ? B() : C());", 0)]
    [InlineData("x = await M(a ? b : c);", 0)]
    [InlineData("x = (await A())?.B;", 0)]
    [InlineData("if (a && await B()) { }", 0)]
    public void Check_Await_IsFoundInsideAConditionalExpression(string statement, int found) => Check(statement).Length.ShouldBe(found);

    [Theory]
    [InlineData("(a, b, c) = (1, 2, 3);", true)]
    [InlineData("var (a, b, c) = (1, 2, 3);", true)]
    [InlineData("(int a, var b, _c) = (1, 2, 3);", true)]
    [InlineData("((a, b), c) = ((1, 2), 3);", true)]
    [InlineData("var (a, (b, c)) = (1, (2, 3));", true)]
    [InlineData("(a, b, c) = (b, a, 0);", true)]
    [InlineData("(a, b) = (1, 2);", false)]
    [InlineData("(a, b) = ((1, 2), 3);", false)]
    [InlineData("(a, b, c) = (b, c, a);", false)]
    [InlineData("(a, b, c) = Split();", false)]
    [InlineData("point = (1, 2, 3);", false)]
    [InlineData("(int X, int Y, int Z) point = (1, 2, 3);", false)]
    public void Check_TupleAssignment_IsFoundWithMoreThanTwoUnrelatedValues(string statement, bool found) =>
        Check(statement).Length.ShouldBe(found ? 1 : 0);

    [Theory]
    [InlineData("", 0, false, false, "")]
    [InlineData("", 1, true, false, "")]
    [InlineData("B.cs 1\n", 1, true, true, "")]
    [InlineData("A.cs 2\n", 3, true, false, "A.cs 2\n")]
    [InlineData("A.cs 2\n", 2, false, false, "A.cs 2\n")]
    [InlineData("A.cs 2\n", 1, false, true, "A.cs 1\n")]
    [InlineData("# Note\nA.cs 2\n", 0, false, true, "# Note\n")]
    public void Baseline_AfterAFileChanges_OnlyShrinks(string text, int found, bool hasExcess, bool isOutdated, string shrunk)
    {
        Baseline baseline = new(text);
        ILookup<string, string> violations = Enumerable.Repeat("a violation", found).ToLookup(static _ => "A.cs");

        baseline.FindExcess(violations).Any().ShouldBe(hasExcess);
        baseline.FindOutdated(violations).Any().ShouldBe(isOutdated);
        baseline.Shrink(violations).ShouldBe(shrunk);
    }

    private static string[] Check(string statement) =>
        [.. PlainStatementRules.Check(SourceFile.Parse("src/C.cs", $"class C {{ async Task M() {{ {statement} }} }}"))];

    private static ILookup<string, string> FindViolations() => Repository.Sources("src")
        .SelectMany(PlainStatementRules.Check, static (file, violation) => (file.Path, Violation: violation))
        .ToLookup(static found => found.Path, static found => found.Violation);
}
