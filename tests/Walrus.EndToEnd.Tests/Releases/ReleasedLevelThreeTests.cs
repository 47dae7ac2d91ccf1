using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Opens the store and the backup in which a release has stored <see cref="LevelThreeData"/>.</summary>
public sealed class ReleasedLevelThreeTests
{
    public static TheoryData<string> Builds => StoreArchive.BuildsWith(LevelThreeData.Archive);

    public static TheoryData<string> Authors => StoreArchive.AuthorsOf(LevelThreeData.Archive);

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Store_OfARelease_OpensWithItsQueuesGapsAndProducers(string build)
    {
        await using TestCluster cluster = await OpenAsync(build);

        await LevelThreeData.CheckRecordsAndQueueAsync(cluster);
        await LevelThreeData.CheckWritersAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Store_OfAReleaseAfterTheLevelIsRaised_KeepsItsQueuesGapsAndProducers(string build)
    {
        await using TestCluster cluster = await OpenAsync(build);

        await WalrusCli.RunAsync("cluster", "level", $"{FormatLevel.Newest}", "--addr", cluster.ClientAddress(1));
        await cluster.KillAsync(1);
        await cluster.RestartAsync(1);

        await LevelThreeData.CheckRecordsAndQueueAsync(cluster);
        await LevelThreeData.CheckWritersAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Authors))]
    public async Task Backup_OfARelease_RestoresItsQueuesAndGaps(string build)
    {
        using TempDirectory folder = new();
        StoreArchive.Unpack(ArchiveOf(build), folder.Path);
        await using TestCluster cluster = await TestCluster.StartAsync(1);

        await WalrusCli.RunAsync("restore", folder.File(FeatureData.Backup), "--addr", cluster.ClientAddress(1));

        await LevelThreeData.CheckRecordsAndQueueAsync(cluster);
    }

    internal static Task<TestCluster> OpenAsync(string build) =>
        TestCluster.OpenAsync(1, folder => StoreArchive.Unpack(ArchiveOf(build), folder), LevelThreeData.Settings);

    private static string ArchiveOf(string build) => Path.Combine(StoreArchive.Folder, build, LevelThreeData.Archive);
}
