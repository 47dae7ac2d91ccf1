namespace Walrus.ArchitectureTests.Folders;

/// <summary>The folders of a project can be read from the bottom up: none needs one that needs it. What does not hold to it yet is listed, and the list only gets shorter.</summary>
internal static class FolderRules
{
    /// <summary>The folders that are part of circles today, by project. A project that is not named has none.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Known = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
    };

    /// <summary>Findings about one project: folders in circles that are not listed, and listed ones that are free of them.</summary>
    public static IEnumerable<string> Check(string project, FolderGraph graph)
    {
        string[] known = Known.GetValueOrDefault(project, []);
        string[] found = [.. graph.InCircles()];
        string[] added = [.. found.Except(known, StringComparer.Ordinal)];
        if (added.Length > 0)
        {
            yield return $"{project}: {string.Join(", ", added.Select(folder => folder.Length == 0 ? "the project folder" : folder))}\n  {string.Join("\n  ", graph.Circular())}";
        }

        foreach (string free in known.Except(found, StringComparer.Ordinal))
        {
            yield return $"{project}: {free} is in no circle any more; take it off the list";
        }
    }
}
