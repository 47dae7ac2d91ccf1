using Walrus.Simulation.Raft;

namespace Walrus.Simulation.Tests;

/// <summary>
/// A simulator that finds nothing proves nothing: each deliberate mistake must be found within a bounded number of seeds.
/// </summary>
public sealed class MutationTests
{
    private const int SeedsMax = 10_000;

    /// <summary>The seeds that found the two that take thousands: a search begins there, and goes round.</summary>
    private static readonly Dictionary<string, int> FoundBy = new(StringComparer.Ordinal)
    {
        [nameof(WrongRules.ReadsWithoutConfirmation)] = 3_039,
        [nameof(WrongRules.ReadsWithAnOldConfirmation)] = 1_821,
    };

    public static TheoryData<string> Names => [.. MutationList.All.Select(mutation => mutation.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Run", "long")]
    public void Mutation_OfTheRulesOrTheOwner_IsFound(string name)
    {
        Mutation mutation = MutationList.All.Single(item => item.Name == name);
        int first = FoundBy.GetValueOrDefault(name, 1);
        Parallel.For(0, SeedsMax, (i, loop) =>
        {
            if (!loop.ShouldExitCurrentIteration && SeedRunner.Run(1 + ((first - 1 + i) % SeedsMax), mutation).Failure is not null)
            {
                loop.Stop();
            }
        }).IsCompleted.ShouldBeFalse($"{SeedsMax} seeds did not find {name}");
    }

    [Fact]
    public void Mutation_WhenFound_IsExplainedReadably()
    {
        string story = SeedRunner.Explain(1, MutationList.All.Single(item => item.Name == nameof(WrongRules.AppliesBeforeCommit)));
        story.ShouldContain("seed 1, AppliesBeforeCommit");
        story.ShouldContain("State Machine Safety");
    }
}
