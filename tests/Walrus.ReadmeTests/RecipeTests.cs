using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.ReadmeTests;

/// <summary>Runs the examples of the feature pages, and compares their output with the page.</summary>
public sealed class RecipeTests : IDisposable
{
    private readonly Sandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData("queues", "Queues")]
    [InlineData("transactions", "Transactions")]
    [InlineData("schemas", "Schemas")]
    [InlineData("compaction", "Compaction")]
    [InlineData("testing", "Grants")]
    [InlineData("outbox", "Database")]
    [InlineData("dotnet-client", "Events")]
    [InlineData("changing-events", "Renaming")]
    [InlineData("../src/Walrus.Durable/README", "Outbox")]
    public async Task Program_OfAPage_PrintsWhatThePageShows(string page, string recipe)
    {
        string source = $"samples/Recipes/{recipe}.cs";
        Block(page, $"sample: {source}").ShouldBe(MarkedText.Region(RepositoryFile.Read(source)));

        Finished run = await _sandbox.RunAsync(BuiltProgram.PathOf("samples/Recipes", "Walrus.Samples.Recipes"), recipe);

        run.ExitCode.ShouldBe(0, run.Errors);
        run.Output.TrimEnd('\n').Split('\n').ShouldBe(Block(page, "output"));
    }

    [Fact]
    public async Task Commands_OfSeveralPagesOnOneBroker_PrintWhatThePagesShow()
    {
        await using ChildProcess broker = await _sandbox.StartBrokerAsync();

        foreach (string page in new[] { "backup", "compaction", "queues", "dead-letters", "scheduling", "schemas", "production" })
        {
            await RunAsync(Block(page, "commands"));
        }
    }

    [Theory]
    [InlineData("security")]
    [InlineData("tiered-storage")]
    [InlineData("zones")]
    public Task Commands_ThatStartTheirOwnBrokers_PrintWhatThePageShows(string page)
    {
        string peerPort = $"{FreePorts.Next()}";
        return RunAsync(Block(page, "commands").Select(line => line.Replace("6001", peerPort, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Migration_FromASecondBroker_PrintsWhatThePageShows()
    {
        using Sandbox old = new();
        await using ChildProcess source = await old.StartBrokerAsync();
        await using ChildProcess target = await _sandbox.StartBrokerAsync();
        (await old.RunAsync("/bin/sh", "-c", "out/walrus-cli topics create orders && out/walrus-cli put orders 'two herrings'"))
            .ExitCode.ShouldBe(0);

        await RunAsync(Block("moving", "commands").Select(line => line.Replace("kafka:9092", old.ClientAddress, StringComparison.Ordinal)));
    }

    private static IReadOnlyList<string> Block(string page, string mark) => MarkedText.Block(RepositoryFile.Read($"docs/{page}.md"), mark);

    /// <summary>Every command must succeed. Its output is compared only if the page shows any.</summary>
    private async Task RunAsync(IEnumerable<string> block)
    {
        TourStep[] steps =
        [
            .. TourScript.Parse(string.Join('\n', block).Replace("\\\n", "", StringComparison.Ordinal).Split('\n'))
                .Select(step => step.Expected.Count > 0 ? step : step with { Command = $"{{ {step.Command}\n}} >&2" }),
        ];

        Finished run = await _sandbox.RunAsync("/bin/bash", "-c", $"PATH=$PWD/out:$PATH\n{TourScript.Compose(steps)}");

        TourScript.Compare(steps, run.Output).ShouldBeEmpty(run.Errors);
    }
}
