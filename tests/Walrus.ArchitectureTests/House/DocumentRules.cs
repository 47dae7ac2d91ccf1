using System.Text.RegularExpressions;

namespace Walrus.ArchitectureTests.House;

/// <summary>Documents that point somewhere point at something that is there.</summary>
internal static partial class DocumentRules
{
    /// <summary>Relative links of markdown documents whose target is missing. Addresses and links within a page are left out.</summary>
    public static IEnumerable<string> CheckLinks(IEnumerable<(string Path, string Text)> documents, Func<string, bool> exists) =>
        from document in documents
        from link in Link().Matches(document.Text)
        let target = link.Groups["target"].Value.Split('#')[0]
        where target.Length > 0
            && !target.Contains("://", StringComparison.Ordinal)
            && !target.StartsWith("mailto:", StringComparison.Ordinal)
        let full = Path.Combine(Path.GetDirectoryName(document.Path) ?? "", target)
        where !exists(full)
        select $"{document.Path}: {target}";

    /// <summary>Links to a heading that the target page does not have.</summary>
    public static IEnumerable<string> CheckAnchors(IEnumerable<(string Path, string Text)> documents, Func<string, string> read) =>
        from document in documents
        from link in Link().Matches(document.Text)
        let parts = link.Groups["target"].Value.Split('#')
        where parts.Length == 2 && !parts[0].Contains("://", StringComparison.Ordinal)
        let page = parts[0].Length == 0 ? document.Text : read(Path.Combine(Path.GetDirectoryName(document.Path) ?? "", parts[0]))
        where !page.Split('\n').Any(line => line.StartsWith('#') && AnchorOf(line) == parts[1])
        select $"{document.Path}: {link.Groups["target"].Value}";

    /// <summary>Decisions that the index does not list, and numbers taken twice.</summary>
    public static IEnumerable<string> CheckDecisions(IEnumerable<string> fileNames, string index)
    {
        string[] decisions = [.. fileNames.Where(name => name is not ("README.md" or "0000-template.md"))];
        IEnumerable<string> unlisted =
            decisions.Where(name => !index.Contains($"]({name})", StringComparison.Ordinal)).Select(name => $"{name} is not in the index");
        IEnumerable<string> shared = from name in decisions
                                     group name by name.Split('-')[0] into same
                                     where same.Count() > 1
                                     select $"{string.Join(", ", same)} share a number";
        return unlisted.Concat(shared);
    }

    private static string AnchorOf(string heading) =>
        string.Concat(heading.Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_')).Trim().Replace(' ', '-').ToLowerInvariant();

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Link();
}
