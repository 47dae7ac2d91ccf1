namespace Walrus.Cli.Import;

/// <summary>Reports each doubt about an input once, at the first line that raises it.</summary>
internal sealed class InputWarnings(Action<string> warn)
{
    private const int WarningsMax = 20;

    private readonly HashSet<string> _reported = new(StringComparer.Ordinal);

    public void Add(InputLine line, string problem)
    {
        if (_reported.Count <= WarningsMax && _reported.Add(problem))
        {
            warn(_reported.Count <= WarningsMax ? $"line {line.Number} {problem}" : "further warnings about the input are not shown");
        }
    }
}
