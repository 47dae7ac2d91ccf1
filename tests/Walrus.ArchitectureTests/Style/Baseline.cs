using System.Globalization;

namespace Walrus.ArchitectureTests.Style;

/// <summary>
/// The violations of a rule that older files may keep. Each line has a path and a count, and <c>#</c> begins a comment line. A count must
/// be exact, so that a file cannot regain what it has lost.
/// </summary>
internal sealed class Baseline(string text)
{
    private readonly string[] _lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private IEnumerable<(string Path, int Count)> Entries => _lines.Where(static line => !IsComment(line)).Select(ParseEntry);

    /// <summary>Returns the violations of each file that has more than it may.</summary>
    public IEnumerable<string> FindExcess(ILookup<string, string> violations)
    {
        Dictionary<string, int> allowed = Entries.ToDictionary(StringComparer.Ordinal);
        return violations.Where(file => file.Count() > allowed.GetValueOrDefault(file.Key)).SelectMany(static file => file);
    }

    /// <summary>Returns the entries that allow more than their files have.</summary>
    public IEnumerable<string> FindOutdated(ILookup<string, string> violations) =>
        from entry in Entries
        let found = violations[entry.Path].Count()
        where found < entry.Count
        select $"{entry.Path}: {entry.Count} allowed, {found} found";

    /// <summary>Returns the text with the outdated entries lowered or removed. Never adds or raises one.</summary>
    public string Shrink(ILookup<string, string> violations)
    {
        IEnumerable<string> entries =
            from entry in Entries
            let count = Math.Min(entry.Count, violations[entry.Path].Count())
            where count > 0
            select $"{entry.Path} {count}";
        return string.Concat(_lines.Where(IsComment).Concat(entries).Select(static line => line + '\n'));
    }

    private static bool IsComment(string line) => line.StartsWith('#');

    private static (string Path, int Count) ParseEntry(string line)
    {
        if (line.Split(' ') is not [var path, var count])
        {
            throw new FormatException($"The baseline's line '{line}' must have a path and a count.");
        }

        return (path, int.Parse(count, CultureInfo.InvariantCulture));
    }
}
