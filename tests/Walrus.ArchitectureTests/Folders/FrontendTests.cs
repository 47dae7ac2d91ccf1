namespace Walrus.ArchitectureTests.Folders;

public sealed class FrontendTests
{
    private const string Project = "Walrus.Broker";

    [Fact]
    public void Frontends_OfTheBroker_AreReferencedOnlyByHosting()
    {
        FolderGraph graph = new();
        graph.Add(
            SourceAssemblies.All.Single(item => item.Project == Project).Assembly,
            FolderGraph.FoldersOf(Repository.Sources($"src/{Project}"), depth: 2));

        graph.References((from, to) => from == "Hosting" && IsFrontend(to)).Count().ShouldBe(3, "the rule must see all front ends");
        graph.References((from, to) => from != "Hosting" && IsFrontend(to))
            .ShouldBeNone("Only Hosting may reference a front end. Move shared code to Services:");
    }

    private static bool IsFrontend(string folder) => folder.StartsWith("Frontends", StringComparison.Ordinal);
}
