using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.ArchitectureTests.Tooling;

[SupportedOSPlatform("linux")]
public sealed class TestAllTests : IDisposable
{
    private const string TestAll = "env DOTNET=echo bash eng/test-all";
    private const string Resume = $"{TestAll} --resume";
    private const string Message = "--message test";

    private readonly ScratchRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Theory]
    [InlineData($"git commit --quiet --allow-empty {Message}", "")]
    [InlineData("echo changed >data/input", "a b")]
    [InlineData("touch data/new", "a b")]
    [InlineData("mv data/input data/moved", "a b")]
    [InlineData("rm data/input", "a b")]
    public async Task Resume_AfterAChange_RepeatsThePartsOnlyIfAFileDiffers(string change, string repeated)
    {
        await CreateAsync("work() { :; }");
        (await RunAsync(TestAll)).ShouldBe((0, "a b"));

        (await RunAsync($"{change}; {Resume}")).ShouldBe((0, repeated));
    }

    [Theory]
    [InlineData("false; true", "failed")]
    [InlineData("skip 'needs root'", "skipped")]
    [InlineData("partial 'no Java'", "partial")]
    [InlineData("""echo '<UnitTestResult testName="T" outcome="NotExecuted" />' >"$WALRUS_RESULTS/t.trx" """, "partial")]
    public async Task Part_ThatDidNotPassWhole_FailsTheRunAndIsRepeated(string work, string result)
    {
        await CreateAsync($"work() {{ {work}; }}");

        (await RunAsync($"{TestAll} b a")).ShouldBe((1, "b a"));

        _repository.Read("out/test-all/summary.txt").ShouldMatch($"\nb +{result} ");
        (await RunAsync(Resume)).ShouldBe((1, "b"));
    }

    [Fact]
    public async Task Run_DuringWhichAFileChanges_ProvesNothing()
    {
        await CreateAsync("work() { echo more >>data/input; }");

        (await RunAsync(TestAll)).ShouldBe((1, "a b"));

        _repository.Read("out/test-all/summary.txt").ShouldContain("0 of 2 parts");
    }

    [Fact]
    public async Task Lane_WhosePreparationFails_RunsNoPartAndForgetsTheEarlierRun()
    {
        await CreateAsync("work() { :; }; prepare() { [ ! -e out/broken ]; true; }");
        (await RunAsync(TestAll)).ShouldBe((0, "a b"));

        (await RunAsync($"touch out/broken; {TestAll}")).ShouldBe((1, ""));

        (await RunAsync($"{TestAll} --summary")).ShouldBe((1, ""));
    }

    [Fact]
    public async Task Lane_WithTwoPartsAtOnce_RunsThemSideBySide()
    {
        await CreateAsync("work() { :; }");

        (await RunAsync($"{TestAll} pair")).ShouldBe((0, "c"));
    }

    [Fact]
    public async Task Traits_OfAllTests_NameAPart()
    {
        const string Trait = """\[Trait\("Part", "(?<part>[^"]*)"\)]""";
        _repository.Write("eng/test-all", Repository.Read("eng/test-all"));
        _repository.Write("eng/test-parts", Repository.Read("eng/test-parts"));

        Finished list = await _repository.RunAsync($"{TestAll} --list proof search platforms");

        IEnumerable<string> named = Repository.Sources("tests")
            .SelectMany(static file => Regex.Matches(file.Text, Trait, RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout))
            .Select(static match => match.Groups["part"].Value);
        named.ShouldContain("kafka");
        named.Except(list.Output.Split('\n')).ShouldBeNone("Add the part to eng/test-parts:");
    }

    [Fact]
    public async Task Run_ShortenedOrOfSomeParts_IsNotRecordedAsWhole()
    {
        await CreateAsync("work() { :; }");

        (await RunAsync($"MINUTES=1 {TestAll} a")).ShouldBe((1, "a"));
        (await RunAsync($"{Resume} a")).ShouldBe((0, "a"));
        (await RunAsync($"{TestAll} a")).ShouldBe((0, "a"));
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
        (await RunAsync($"touch out/continue; {Resume}")).ShouldBe((0, "b"));
    }

    private async Task CreateAsync(string work)
    {
        _repository.Write("eng/test-all", Repository.Read("eng/test-all"));
        _repository.Write("eng/test-parts", $$"""
            prepare() { :; }
            {{work}}
            second() { echo ran b; work; }
            lane proof 1 prepare
            part a echo ran a
            part b second
            make_pipe() { mkfifo out/pipe; }
            lane pair 2 make_pipe
            part reader cat out/pipe
            part writer sh -c 'echo ran c >out/pipe'
            """);
        _repository.Write("data/input", "");
        _repository.Write(".gitignore", "out/");
        const string Identity = "git config user.name test && git config user.email test@example.invalid";
        (await _repository.RunAsync($"git init --quiet && {Identity} && git add . && git commit --quiet {Message}")).ExitCode.ShouldBe(0);
    }

    private async Task<(int ExitCode, string Parts)> RunAsync(string script)
    {
        Finished run = await _repository.RunAsync(script);
        IEnumerable<string> lines = run.Output.Split('\n').Where(static line => line.StartsWith("ran ", StringComparison.Ordinal));
        return (run.ExitCode, string.Join(' ', lines.Select(static line => line["ran ".Length..])));
    }
}
