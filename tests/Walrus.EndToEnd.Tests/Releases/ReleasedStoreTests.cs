using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Transcripts;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// What a released build has stored opens with this one, and everything is there: entries, positions, groups, producers.
/// <c>eng/release-stores</c> adds the stores of a release.
/// </summary>
public sealed class ReleasedStoreTests
{
    /// <summary>The clusters that each release leaves, and how many nodes each has.</summary>
    public static IReadOnlyDictionary<string, int> Clusters { get; } =
        new Dictionary<string, int>(StringComparer.Ordinal) { ["one"] = 1, ["three"] = 3 };

    public static TheoryData<string> Nodes => StoreArchive.BuildsWith("one.tar.gz");

    public static TheoryData<string> Builds => StoreArchive.BuildsWith("three.tar.gz");

    [Theory]
    [MemberData(nameof(Nodes))]
    public Task Store_OfAReleasedBuild_OpensWithEverythingInIt_AndGoesOn(string build) => CheckAsync(build, "one");

    [Theory]
    [MemberData(nameof(Builds))]
    [Trait("Run", "long")]
    [Trait("Part", "releases")]
    public Task Cluster_OfAReleasedBuild_OpensWithEverythingInIt_AndGoesOn(string build) => CheckAsync(build, "three");

    private static async Task CheckAsync(string build, string name)
    {
        await using TestCluster cluster = await OpenAsync(Path.Combine(StoreArchive.Folder, build, $"{name}.tar.gz"), Clusters[name], null);
        await CheckContentAsync(cluster, build, name);
        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            await talk.DoAsync("PUT storm after");
            await talk.DoAsync($"LEVEL {FormatLevel.Newest.Value}");
        }

        // What this build has made of it opens, too, with the formats that only newer builds read.
        await cluster.KillAsync(cluster.Running);
        await cluster.RestartAsync([.. Enumerable.Range(1, Clusters[name])]);
        using StoreTalk again = await StoreTalk.ConnectAsync(cluster);
        (await again.AskAsync("FETCH* storm 0"))!.ShouldEndWith(": after");
        (await again.AskAsync("GET* events"))!.ShouldEndWith("OK new");
    }

    /// <summary>Checks that the cluster is at the baseline level, and responds as the release that has written it.</summary>
    internal static async Task CheckContentAsync(TestCluster cluster, string build, string name)
    {
        await using WalrusClient client = cluster[cluster.Running[0]].Connect();
        (await client.ClusterAsync()).Level.ShouldBe(FormatLevel.Baseline.Value);
        using StoreTalk talk = await StoreTalk.ConnectAsync(cluster);
        string transcript = Path.Combine(StoreArchive.Folder, StoreArchive.AuthorOf(build), $"{name}.txt");
        await Transcript.CheckAsync(transcript, text => PlayAsync(talk, text));
    }

    /// <summary>Opens a copy of a store with the <c>walrus</c> at a path, or with that of this build.</summary>
    internal static Task<TestCluster> OpenAsync(string archive, int nodes, string? program) =>
        TestCluster.OpenAsync(
            nodes, folder => StoreArchive.Unpack(archive, folder), settings => StoreWriter.Settings(settings) with { Program = program });

    internal static Task<string> PlayAsync(StoreTalk talk, string text) =>
        new Transcript(talk.AskAsync, isOfOlderBuild: true).PlayAsync(text);
}
