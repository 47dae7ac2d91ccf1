namespace Walrus.Simulation.Cluster;

/// <summary>Counts how often each pair of features occurs in a set of combined seeds.</summary>
internal sealed class PairCoverage
{
    private static readonly string[] Names = [.. Features.Of(0).Flags.Select(static flag => flag.Name)];

    private readonly Dictionary<(string, string), int> _counts;

    public PairCoverage(IEnumerable<int> seeds) => _counts = seeds
        .Select(static seed => Features.Of(seed).Flags.Where(static flag => flag.IsOn).Select(static flag => flag.Name).ToArray())
        .SelectMany(static names => names.SelectMany(_ => names, static (one, other) => (one, other)))
        .CountBy(static pair => pair)
        .ToDictionary();

    /// <summary>The possible pairs that never occurred.</summary>
    public IEnumerable<string> Missing =>
        from row in Names.Index()
        from other in Names.Take(row.Index)
        where CountOf(row.Item, other) == 0
        select $"{other} with {row.Item}";

    /// <summary>Returns a triangular table. Its columns are numbered like its rows.</summary>
    public override string ToString() => string.Join(
        '\n',
        Names.Select((name, row) => Line($"{row + 1,2} {name}", Names.Take(row).Select(other => CountOf(name, other))))
            .Append(Line("", Enumerable.Range(1, Names.Length - 1).Cast<int?>())));

    private static string Line(string title, IEnumerable<int?> cells) =>
        $"{title,-18}{string.Concat(cells.Select(static cell => $" {(object?)cell ?? '-',4}"))}";

    /// <summary>Returns null for two values of one setting.</summary>
    private int? CountOf(string one, string other) =>
        one.Split('=')[0] == other.Split('=')[0] ? null : _counts.GetValueOrDefault((one, other));
}
