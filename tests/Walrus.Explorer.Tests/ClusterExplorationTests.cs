using Walrus.Explorer.Tests.Cluster;
using Walrus.Explorer.Tests.Search;
using Walrus.Testing;

namespace Walrus.Explorer.Tests;

/// <summary>Every interleaving of small clusters, with the product's own machines.</summary>
public sealed class ClusterExplorationTests(ITestOutputHelper output)
{
    /// <summary>
    /// Configurations in their short form, with semicolons between them, that are explored in place of those of <c>make test</c>
    /// (spec/README.md).
    /// </summary>
    private const string Variable = "WALRUS_EXPLORER";

    private const int StatesMax = 30_000_000;

    private static string? Asked => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } asked ? asked : null;

    /// <summary>The largest configurations run only in <c>make test-all</c>.</summary>
    public static TheoryData<string> Names =>
    [
        .. Asked?.Split(';') ?? Explorations.All.Keys.Where(name => Explorations.All[name].States < Seeds.Count(110_000, all: StatesMax)),
    ];

    /// <summary>
    /// Half of the states that were counted once: a simpler machine has fewer, and one that has lost an action has far fewer.
    /// </summary>
    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Run", "long")]
    public void States_AllOfThem_KeepEveryInvariantAndRecover(string name)
    {
        (string setting, int states, int depth) = Explorations.All.GetValueOrDefault(name, (name, 0, 0));
        Exploration found = Explore(Settings.Parse(setting));
        found.States.ShouldBeGreaterThanOrEqualTo(states / 2);
        found.Depth.ShouldBeGreaterThanOrEqualTo(depth / 2);
        foreach ((bool isGiven, string[] actions) in Spending(Settings.Parse(setting).Budget))
        {
            (!isGiven || actions.Any(found.Actions.Contains)).ShouldBeTrue($"nothing of {string.Join(", ", actions)} has happened");
        }
    }

    /// <summary>What a budget is spent on: one that is spent nowhere is a hole in the exploration.</summary>
    private static IEnumerable<(bool IsGiven, string[] Actions)> Spending(Budget budget) =>
    [
        (budget.Entries > 0, [ActionNames.AppendAsync]),
        (budget.Crashes > 0, [ActionNames.Crash]),
        (budget.Losses > 0, [ActionNames.Lose]),
        (budget.Disorders > 0, [ActionNames.Duplicate]),
        (budget.Timeouts > 0, [ActionNames.Tick, ActionNames.CoordinatorTick]),
        (budget.Seals > 0, [ActionNames.SealBegan]),
        (budget.Rollovers > 0, [ActionNames.DrainAsync]),
    ];

    private Exploration Explore(Setting setting)
    {
        Exploration found = new StateExplorer<ClusterState>(new ClusterModel(setting), StatesMax).Run(checksProgress: true);
        output.WriteLine($"{setting.Name}: {found}");
        output.WriteLine($"  {string.Join(' ', found.Actions.Order(StringComparer.Ordinal))}");
        found.Violation.ShouldBeNull(found.ToString());
        return found;
    }
}
