using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Opens the <see cref="LevelFourData"/> and the <see cref="ReassignmentData"/> that a release has stored.</summary>
public sealed class ReleasedLevelFourTests
{
    public static TheoryData<string> Builds => StoreArchive.BuildsWith(LevelFourData.Archive);

    public static TheoryData<string> Reassignments => StoreArchive.BuildsWith(ReassignmentData.Archive);

    public static TheoryData<string> Authors => StoreArchive.AuthorsOf(LevelFourData.Archive);

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Store_OfARelease_OpensWithItsQueuesSchedulesAndProducers(string build)
    {
        await using TestCluster cluster =
            await TestCluster.OpenAsync(1, folder => StoreArchive.Unpack(ArchiveOf(build), folder), FeatureData.Settings);
        await cluster.KillAsync(1);
        await cluster.RestartAsync(1);

        await LevelFourData.CheckStoreAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Authors))]
    public async Task Backup_OfARelease_RestoresItsQueuesAndSchedules(string build)
    {
        using TempDirectory folder = new();
        StoreArchive.Unpack(ArchiveOf(build), folder.Path);
        await using TestCluster cluster = await TestCluster.StartAsync(1, FeatureData.Settings);

        await WalrusCli.RunAsync("backup", "verify", folder.File(FeatureData.Backup));
        await WalrusCli.RunAsync("restore", folder.File(FeatureData.Backup), "--addr", cluster.ClientAddress(1));

        await LevelFourData.CheckBackupAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Authors))]
    public async Task Bucket_OfARelease_RebuildsItsQueuesAndSchedules(string build)
    {
        using TempDirectory folder = new();
        StoreArchive.Unpack(ArchiveOf(build), folder.Path);
        string bucket = folder.File(FeatureData.Bucket);
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Flags = ["--tier", bucket] });

        await WalrusCli.RunAsync("restore", bucket, "--adopt", "--addr", cluster.ClientAddress(1));

        await LevelFourData.CheckBucketAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Reassignments))]
    [Trait("Run", "long")]
    [Trait("Part", "releases")]
    public async Task Reassignment_PendingInARelease_CompletesWhenItsNodeReturns(string build)
    {
        string archive = Path.Combine(StoreArchive.Folder, build, ReassignmentData.Archive);
        await using TestCluster cluster =
            await TestCluster.OpenAsync(2, folder => StoreArchive.Unpack(archive, folder), StoreWriter.Settings);

        await ReassignmentData.CheckAsync(cluster);
    }

    private static string ArchiveOf(string build) => Path.Combine(StoreArchive.Folder, build, LevelFourData.Archive);
}
