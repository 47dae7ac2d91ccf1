using System.Runtime.Versioning;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.ArchitectureTests.Tooling;

[SupportedOSPlatform("linux")]
public sealed class TestAllTests : IDisposable
{
    private const string TestAll = "env DOTNET=echo bash eng/test-all";
    private const string Commit = "git add . && git -c user.name=test -c user.email=test@example.invalid commit --quiet --message test";

    private readonly ScratchRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Theory]
    [InlineData($"touch README.md && {Commit}", "")]
    [InlineData("echo changed >src/B/B.cs", "a")]
    [InlineData("touch src/B/New.cs", "a")]
    [InlineData("rm src/B/B.cs", "a")]
    [InlineData("mv src/B/B.cs src/B/Moved.cs", "a")]
    [InlineData("touch data/new.hex", "a b")]
    [InlineData("sed -i s/size=1/size=2/ eng/test-parts", "b")]
    public async Task Run_AfterAChange_RepeatsOnlyThePartsThatDependOnIt(string change, string repeated)
    {
        await CreateAsync("work() { size=1; }");
        (await RunAsync(TestAll)).ShouldBe((0, "a b"));

        (await RunAsync($"{change}; {TestAll}")).ShouldBe((0, repeated));
    }

    [Theory]
    [InlineData("false; true", "failed")]
    [InlineData("skip 'needs root'", "skipped")]
    [InlineData("partial 'no Java'", "partial")]
    [InlineData("""echo '<UnitTestResult testName="T" outcome="NotExecuted" />' >"$WALRUS_RESULTS/t.trx" """, "partial")]
    [InlineData("echo more >>data/input", "outdated")]
    public async Task Part_ThatDidNotPassWhole_FailsTheRunAndIsRepeated(string work, string result)
    {
        await CreateAsync($"work() {{ {work}; }}");

        (await RunAsync($"{TestAll} b a")).ShouldBe((1, "b a"));

        _repository.Read("out/test-all/summary.txt").ShouldMatch($"\nb +{result} ");
        (await RunAsync(TestAll)).ShouldBe((1, "b"));
    }

    [Fact]
    public async Task Run_ShortenedOrOfSomeParts_IsNotRecordedAsWhole()
    {
        await CreateAsync("work() { :; }");

        (await RunAsync($"MINUTES=1 {TestAll} a")).ShouldBe((1, "a"));
        (await RunAsync($"{TestAll} a")).ShouldBe((0, "a"));
        (await RunAsync($"{TestAll} --again a")).ShouldBe((0, "a"));
        (await RunAsync($"{TestAll} b unknown")).ShouldBe((2, ""));
        (await RunAsync($"{TestAll} --summary")).ShouldBe((1, ""));
    }

    [Fact]
    public async Task Run_Stopped_EndsItsPartAndContinuesThere()
    {
        await CreateAsync("work() { [ -e out/continue ] || { echo waiting; tail -f /dev/null; }; }");
        await using ChildProcess first = _repository.Start($"exec {TestAll}");
        await first.Output.FindAsync(static line => line == "waiting");
        (await RunAsync(TestAll)).ShouldBe((2, ""));

        first.Send(Signal.Terminate);

        (await first.FinishAsync()).ExitCode.ShouldBe(130);
        (await RunAsync($"touch out/continue; {TestAll}")).ShouldBe((0, "b"));
    }

    private async Task CreateAsync(string work)
    {
        _repository.Write("eng/test-all", Repository.Read("eng/test-all"));
        _repository.Write("eng/test-parts", $$"""
            {{work}}
            second() { echo ran b; work; }
            part a tests/A/A.csproj echo ran a
            part b data second
            """);
        _repository.Write("tests/A/A.csproj", """<ProjectReference Include="../../src/B/B.csproj" />""");
        _repository.Write("src/B/B.csproj", """<Content Include="../Shared.cs;../../data/*.hex" />""");
        _repository.Write("src/B/B.cs", "");
        _repository.Write("data/input", "");
        _repository.Write(".gitignore", "out/");
        (await _repository.RunAsync($"git init --quiet && {Commit}")).ExitCode.ShouldBe(0);
    }

    private async Task<(int ExitCode, string Parts)> RunAsync(string script)
    {
        Finished run = await _repository.RunAsync(script);
        IEnumerable<string> lines = run.Output.Split('\n').Where(static line => line.StartsWith("ran ", StringComparison.Ordinal));
        return (run.ExitCode, string.Join(' ', lines.Select(static line => line["ran ".Length..])));
    }
}
