using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

/// <summary>What goes wrong with backups: each is one plain line, and nothing of the good ones is lost.</summary>
public sealed class BackupFailureTests : IAsyncLifetime
{
    private readonly TempDirectory _folder = new();
    private WalrusBroker _broker = null!;

    private string Target => Path.Combine(_folder.Path, "backups");

    /// <summary>The only file with entries.</summary>
    private string Entries => Directory.EnumerateFiles(Target, "*.segment", SearchOption.AllDirectories).ShouldHaveSingleItem();

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = _broker.Address });
        await client.RegisterAsync("orders");
        await client.PutBatchAsync("orders", [.. Enumerable.Range(0, 100).Select(static _ => (ReadOnlyMemory<byte>)new byte[1_000])]);
        await BackupAsync(Target);
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Verify_OfADamagedBackup_NamesTheFileAndWhatIsInIt()
    {
        string file = Entries;
        byte[] good = await File.ReadAllBytesAsync(file);
        const string where = "topic orders, partition 0, offsets 0 to 99";

        byte[] changed = [.. good];
        // In the first entry, behind the headers of file and batch: how many batches there are depends on timing.
        changed[64 + 61 + 2] ^= 1;
        await File.WriteAllBytesAsync(file, changed);
        (await FailAsync("backup", "verify", Target)).ShouldMention(file, "byte 64", "checksum", where);
        (await FailAsync("restore", Target, "orders", "--as", "again")).ShouldMention(file, "byte 64", "checksum");

        await File.WriteAllBytesAsync(file, good[..(good.Length / 2)]);
        (await FailAsync("backup", "verify", Target)).ShouldMention(file, $"{good.Length / 2} bytes", $"{good.Length}", where);

        File.Delete(file);
        (await FailAsync("backup", "verify", Target)).ShouldMention(file, "missing", where);

        await BackupAsync(Target);
        (await File.ReadAllBytesAsync(file)).Length.ShouldBe(good.Length, "the next backup copies what is missing");
        await WalrusCli.RunAsync("backup", "verify", Target);
    }

    [Fact]
    public async Task Backup_WhileAnotherOneRuns_IsRefused()
    {
        using FileStream held = new(Path.Combine(Target, "lock"), FileMode.Open, FileAccess.Write, FileShare.None);
        (await FailAsync("backup", Target)).ShouldMention("another backup", Target);
    }

    [Fact]
    public async Task Backup_IntoAFolderWithOtherFiles_IsRefused()
    {
        await File.WriteAllTextAsync(_folder.File("thesis.txt"), "");
        (await FailAsync("backup", _folder.Path)).ShouldMention(_folder.Path, "other files");
        (await FailAsync("backup", "list", _folder.Path)).ShouldMention("no backups", $"`backup {_folder.Path}`");
    }

    [Fact]
    public async Task Restore_OverATopicWithEntries_ChangesNothing()
    {
        await using WalrusClient client = new(new WalrusClientOptions { Address = _broker.Address });
        await client.RegisterAsync("empty");
        await BackupAsync(Target);
        long empty = (await client.DescribeAsync("empty")).Id;

        (await FailAsync("restore", Target)).ShouldMention("'orders'", "has records", "--as");
        (await client.DescribeAsync("empty")).Id.ShouldBe(empty);
    }

    [Fact]
    public async Task Backup_WhenANodeGivesNothingWhereEntriesAre_AsksAgainAndIsWhole()
    {
        string target = _folder.File("second");
        await using MisleadingProxy proxy = new(_broker.Address, "READ orders 0 1 0 ", "READ orders 0 1 999 ");

        string report = await WalrusCli.RunAsync("backup", target, "--json", "--addr", proxy.Address);

        proxy.HasMisled.ShouldBeTrue();
        JsonElement.Parse(report).GetProperty("copied_entries").GetInt64().ShouldBe(100);
    }

    [Fact]
    public async Task Backup_BesideOneFromAClockThatWasAhead_IsTheOneThatStays()
    {
        string made = Directory.EnumerateFiles(Path.Combine(Target, "backups")).ShouldHaveSingleItem();
        JsonNode manifest = JsonNode.Parse((await File.ReadAllLinesAsync(made)).SkipLast(1).Aggregate(string.Concat))!;
        manifest["time"] = "2999-01-01T00:00:00+00:00";
        string json = manifest.ToJsonString();
        await File.WriteAllTextAsync(
            Path.Combine(Target, "backups", "2999-01-01T00-00-00.000Z.json"), $"{json}\n{Crc32C.Compute(Encoding.UTF8.GetBytes(json)):x8}");

        string report = await WalrusCli.RunAsync("backup", Target, "--keep", "1", "--json", "--addr", _broker.Address);

        JsonElement.Parse(await WalrusCli.RunAsync("backup", "list", Target, "--json")).GetProperty("time").GetString()
            .ShouldBe(JsonElement.Parse(report).GetProperty("time").GetString());
    }

    [Fact]
    public async Task Files_OfABackup_AreForTheirOwnerOnly()
    {
        await BackupAsync(Target);
        if (!OperatingSystem.IsWindows())
        {
            const UnixFileMode others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
                | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
            foreach (string path in Directory.EnumerateFileSystemEntries(Target, "*", SearchOption.AllDirectories).Append(Target))
            {
                (File.GetUnixFileMode(path) & others).ShouldBe(UnixFileMode.None, path);
            }
        }
    }

    [Fact]
    public async Task Backup_ToAFullDisk_SaysSoAndKeepsTheEarlierOne()
    {
        using TempMount? mount = TempMount.TryCreate("tmpfs", "size=1m", out string reason);
        Assert.SkipWhen(mount is null, reason);
        string target = Path.Combine(mount.Path, "backups");
        await BackupAsync(target);
        await using WalrusClient client = new(new WalrusClientOptions { Address = _broker.Address });
        await client.PutBatchAsync("orders", [.. Enumerable.Range(0, 2_000).Select(static _ => (ReadOnlyMemory<byte>)new byte[1_000])]);

        string refusal = await FailAsync("backup", target);
        refusal.ShouldMention(target, "No space left", "unchanged");
        await WalrusCli.RunAsync("backup", "verify", target);
        Directory.EnumerateFiles(target, "*.part", SearchOption.AllDirectories).ShouldBeEmpty();
    }

    private Task<string> BackupAsync(string target) => WalrusCli.RunAsync("backup", target, "--addr", _broker.Address);

    private Task<string> FailAsync(params string[] arguments) => WalrusCli.FailAsync([.. arguments, "--addr", _broker.Address]);
}
