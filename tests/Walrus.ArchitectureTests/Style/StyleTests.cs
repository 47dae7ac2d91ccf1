namespace Walrus.ArchitectureTests.Style;

public sealed class StyleTests
{
    [Fact]
    public void Code_Everywhere_FollowsTheEditorConfig() =>
        StyleRules.Check(Repository.Sources("src", "tests", "bench", "samples")).ShouldBeNone("Follow the style rules of .editorconfig:");

    [Theory]
    [InlineData("namespace N { }", "IDE0161")]
    [InlineData("namespace N; using System;", "IDE0065")]
    [InlineData("class C;", "IDE0040")]
    [InlineData("public class C { void M() { } }", "IDE0040")]
    [InlineData("public class C { int P => 1; }", "IDE0040")]
    [InlineData("public class C { private int count; }", "IDE1006")]
    [InlineData("public class C { private int _Count; }", "IDE1006")]
    [InlineData("public class C { private const int _max = 1; }", "IDE1006")]
    [InlineData("public class C { public static readonly int max = 1; }", "IDE1006")]
    [InlineData("if (a) return;", "IDE0011")]
    [InlineData("if (a) { } else return;", "IDE0011")]
    [InlineData("foreach (var (a, b) in c) M();", "IDE0011")]
    public void Check_BrokenRule_NamesTheRule(string text, string rule) =>
        StyleRules.Check([SourceFile.Parse("src/C.cs", text)]).ShouldHaveSingleItem().ShouldContain(rule);

    [Theory]
    [InlineData("using System; namespace N; public interface I { void M(); }")]
    [InlineData("file class C { static C() { } void I.M() { } private int _count; private static readonly int Max = 1; }")]
    [InlineData("if (a) { } else if (b) { } using (a) using (b) { }")]
    public void Check_AllowedForm_FindsNothing(string text) => StyleRules.Check([SourceFile.Parse("src/C.cs", text)]).ShouldBeEmpty();
}
