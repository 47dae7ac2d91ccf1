namespace Walrus.ArchitectureTests.Sizes;

public sealed class SizeTests
{
    [Fact]
    public void Methods_Everywhere_FitAScreen() =>
        SizeRules.CheckMethods(Repository.Sources("src", "tests", "bench", "samples"))
            .ShouldBeNone($"Methods have at most {SizeRules.MethodLinesMax} lines:");

    [Fact]
    public void Lines_OfCSharp_FitTheColumnLimit() =>
        SizeRules.CheckLines(Repository.Sources("src", "tests", "bench", "samples")).ShouldBeNone("Wrap these lines:");

    [Fact]
    public void Lines_OfTypeScript_FitTheColumnLimit() => Repository.Files("src", "*.ts")
        .Where(path => Repository.Read(path).Split('\n').Any(line => line.Length > SizeRules.ColumnsMax))
        .ShouldBeNone("Wrap the lines of these files:");

    [Theory]
    [InlineData(SizeRules.ColumnsMax, false)]
    [InlineData(SizeRules.ColumnsMax + 1, true)]
    public void CheckLines_AtTheLimit_IsFoundPastIt(int columns, bool found) =>
        SizeRules.CheckLines([SourceFile.Parse("src/C.cs", "class C; // ".PadRight(columns, 'a'))]).Any().ShouldBe(found);

    [Theory]
    [InlineData("void M()\n{\nBODY}", SizeRules.MethodLinesMax - 3, false)]
    [InlineData("void M()\n{\nBODY}", SizeRules.MethodLinesMax - 2, true)]
    [InlineData("int P\n{\nget\n{\nBODY}\n}", SizeRules.MethodLinesMax, true)]
    [InlineData("System.Action A = () =>\n{\nBODY};", SizeRules.MethodLinesMax, true)]
    public void CheckMethods_AtTheBound_IsFoundPastIt(string member, int bodyLines, bool found)
    {
        string body = string.Concat(Enumerable.Repeat("//\n", bodyLines));
        string text = $"class C\n{{\n{member.Replace("BODY", body, StringComparison.Ordinal)}\n}}\n";
        SizeRules.CheckMethods([SourceFile.Parse("src/C.cs", text)]).Any().ShouldBe(found);
    }
}
