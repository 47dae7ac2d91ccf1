using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Opens the store, the backup and the bucket in which a release has stored <see cref="FeatureData"/>.</summary>
public sealed class ReleasedFeatureTests
{
    public static TheoryData<string> Builds => StoreArchive.BuildsWith(FeatureData.Archive);

    public static TheoryData<string> Authors => StoreArchive.AuthorsOf(FeatureData.Archive);

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Store_OfARelease_OpensWithAllCommittedData(string build)
    {
        await using TestCluster cluster =
            await TestCluster.OpenAsync(1, folder => StoreArchive.Unpack(ArchiveOf(build), folder), FeatureData.Settings);
        await cluster.KillAsync(1);
        await cluster.RestartAsync(1);

        await FeatureData.CheckAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Authors))]
    public async Task Backup_OfARelease_RestoresAllCommittedData(string build)
    {
        using TempDirectory folder = new();
        StoreArchive.Unpack(ArchiveOf(build), folder.Path);
        await using TestCluster cluster = await TestCluster.StartAsync(1, FeatureData.Settings);

        await WalrusCli.RunAsync("backup", "verify", folder.File(FeatureData.Backup));
        await WalrusCli.RunAsync("restore", folder.File(FeatureData.Backup), "--addr", cluster.ClientAddress(1));

        await FeatureData.CheckAsync(cluster);
    }

    [Theory]
    [MemberData(nameof(Authors))]
    public async Task Bucket_OfARelease_RebuildsAllCommittedData(string build)
    {
        using TempDirectory folder = new();
        StoreArchive.Unpack(ArchiveOf(build), folder.Path);
        string bucket = folder.File(FeatureData.Bucket);
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Flags = ["--tier", bucket] });

        await WalrusCli.RunAsync("restore", bucket, "--adopt", "--addr", cluster.ClientAddress(1));

        await FeatureData.CheckAsync(cluster);
    }

    private static string ArchiveOf(string build) => Path.Combine(StoreArchive.Folder, build, FeatureData.Archive);
}
