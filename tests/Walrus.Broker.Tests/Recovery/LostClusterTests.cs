using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Walrus.Broker.Tests.Tiering;
using Walrus.Broker.Tests.Tools;
using Walrus.ObjectStorage;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Recovery;

/// <summary>A backup job that continues after its cluster was replaced.</summary>
public sealed class LostClusterTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    private string Target => _folder.File("backups");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backups_OfTheEmptyReplacement_NeitherDeleteNorHideTheLostCluster(bool usesBucket)
    {
        await using MockS3 bucket = new();
        await bucket.StartAsync();
        ObjectStoreSettings s3 = bucket.SettingsOf("p");
        string target = usesBucket ? $"{s3.Location} --endpoint {s3.Endpoint} --credentials {s3.Credentials}" : Target;
        await BackUpNewClusterAsync("paid", target);
        await using Workbench empty = await Workbench.StartAsync();
        await empty.CliAsync("topics create ledger");

        await empty.CliAsync($"backup {target} --keep 1");
        await empty.CliAsync($"backup {target} --keep 1");

        (await empty.CliAsync($"backup list {target} --json")).Split('\n').Length.ShouldBe(2, "one backup of each cluster");
        await empty.CliAsync($"backup verify {target}");
        await empty.CliAsync($"restore {target} ledger --as copy");
        await empty.CliAsync("topics delete copy");
        (await empty.CliAsync($"restore {target}")).ShouldContain("several clusters");
        (await empty.CliAsync("consume ledger")).ShouldBe("paid");
    }

    [Theory]
    [MemberData(nameof(BackupTests.Builds), MemberType = typeof(BackupTests))]
    public async Task Backup_BesideOneOfAnEarlierBuild_KeepsAllItsFiles(string build)
    {
        await using (GZipStream zip = new(
            File.OpenRead(RepositoryFile.PathOf($"tests/Walrus.Broker.Tests/Backups/{build}")), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(zip, Directory.CreateDirectory(Target).FullName, overwriteFiles: true);
        }

        string[] files = Directory.GetFiles(Target, "*", SearchOption.AllDirectories);
        await using Workbench empty = await Workbench.StartAsync();

        await empty.CliAsync($"backup {Target} --keep 1");

        files.ShouldAllBe(static file => File.Exists(file));
        await empty.CliAsync($"restore {Target}");
        (await empty.CliAsync($"consume {BackedUpOrders.Topic} --count 1")).ShouldBe("order 3");
    }

    [Fact]
    public async Task Restore_WhenTwoClustersHadRecords_NeedsTheClusterOrAnExactTime()
    {
        await BackUpNewClusterAsync("before the loss", Target);
        await BackUpNewClusterAsync("after the loss", Target);
        JsonElement[] backups = await ListAsync();
        string lost = backups[0].GetProperty("cluster_id").GetString()!;
        await using Workbench bench = await Workbench.StartAsync();

        (await bench.CliAsync($"restore {Target}", code: 2)).ShouldMention("2 clusters", $"--cluster {lost}");
        await bench.CliAsync($"restore {Target} ledger --at 2999-01-01", code: 2);
        await bench.CliAsync($"restore {Target} --cluster {lost}");
        await bench.CliAsync($"restore {Target} ledger --as later --at {backups[1].GetProperty("time")}");

        (await bench.CliAsync("consume ledger")).ShouldBe("before the loss");
        (await bench.CliAsync("consume later")).ShouldBe("after the loss");
    }

    [Fact]
    public async Task Restore_BesideAnUnreadableBackup_UsesAnotherOnlyByItsExactTime()
    {
        await BackUpNewClusterAsync("paid", Target);
        string time = (await ListAsync())[0].GetProperty("time").GetString()!;
        await File.WriteAllTextAsync(Path.Combine(Target, "backups", "2999-01-01T00-00-00.000Z.json"), "corrupt");
        await using Workbench bench = await Workbench.StartAsync();

        (await bench.CliAsync($"restore {Target}", code: 1)).ShouldMention("2999-01-01T00-00-00.000Z.json", $"--at {time}");
        await bench.CliAsync($"restore {Target} --at {time}");

        (await bench.CliAsync("consume ledger")).ShouldBe("paid");
    }

    private static async Task BackUpNewClusterAsync(string record, string target)
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.CliAsync("topics create ledger");
        await bench.CliAsync("produce ledger", record);
        await bench.CliAsync($"backup {target}");
    }

    private async Task<JsonElement[]> ListAsync()
    {
        string lines = await WalrusCli.RunAsync("backup", "list", Target, "--json");
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonElement.Parse(line))];
    }
}
