using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Opens the <see cref="LevelFiveData"/> that a release has stored.</summary>
public sealed class ReleasedLevelFiveTests
{
    public static TheoryData<string> Builds => StoreArchive.BuildsWith(LevelFiveData.Archive);

    public static TheoryData<string> Authors => StoreArchive.AuthorsOf(LevelFiveData.Archive);

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Store_OfARelease_OpensWithItsRetainedFilesLettersAndUsers(string build)
    {
        await using TestCluster cluster =
            await TestCluster.OpenAsync(1, folder => StoreArchive.Unpack(ArchiveOf(build), folder), LevelFiveData.Settings);
        await cluster.KillAsync(1);
        await cluster.RestartAsync(1);

        await LevelFiveData.CheckStoreAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Authors))]
    public async Task Backup_OfARelease_RestoresItsLettersAndUsers(string build)
    {
        using TempDirectory folder = new();
        StoreArchive.Unpack(ArchiveOf(build), folder.Path);
        await using TestCluster cluster = await TestCluster.StartAsync(1);

        await WalrusCli.RunAsync("restore", folder.File(FeatureData.Backup), "--addr", cluster.ClientAddress(1));

        await LevelFiveData.CheckBackupAsync(cluster);
    }

    private static string ArchiveOf(string build) => Path.Combine(StoreArchive.Folder, build, LevelFiveData.Archive);
}
