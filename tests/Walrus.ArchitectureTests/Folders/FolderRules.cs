namespace Walrus.ArchitectureTests.Folders;

/// <summary>The folders of a project have no dependency cycles.</summary>
internal static class FolderRules
{
    /// <summary>Names the folders in cycles, and the references between them.</summary>
    public static IEnumerable<string> Check(string project, FolderGraph graph)
    {
        string[] folders = [.. graph.InCycles().Select(folder => folder.Length == 0 ? "the project folder" : folder)];
        return folders.Length == 0 ? [] : [$"{project}: {string.Join(", ", folders)}\n  {string.Join("\n  ", graph.Circular())}"];
    }
}
