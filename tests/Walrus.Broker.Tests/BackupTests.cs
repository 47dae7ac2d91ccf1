using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.BackedUpOrders;

namespace Walrus.Broker.Tests;

/// <summary>`walrus-cli backup` of a running broker, and `restore` into another one.</summary>
public sealed class BackupTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    private string Target => Path.Combine(_folder.Path, "backups");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Restore_IntoAnotherBroker_BringsEntriesAndPositionsBackAtTheirOffsets()
    {
        List<string> before;
        await using (WalrusBroker broker = await WalrusBroker.StartAsync())
        {
            await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
            await FillAsync(client);
            await MoveConsumersAsync(client, broker.Address);
            before = await ReadAsync(client, Topic);
            before.Count.ShouldBe(Entries - 3);

            (await BackupAsync(broker)).GetProperty("copied_entries").GetInt64().ShouldBe(Entries - 3);
            (await BackupAsync(broker)).GetProperty("copied_entries").GetInt64().ShouldBe(0, "nothing is new");
            await client.PutAsync(Topic, "later");
            (await BackupAsync(broker)).GetProperty("entries").GetInt64().ShouldBe(Entries - 2);
        }

        await WalrusCli.RunAsync("backup", "verify", Target);
        string[] times =
        [
            .. (await WalrusCli.RunAsync("backup", "list", Target, "--json")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => JsonElement.Parse(line).GetProperty("time").GetString()!),
        ];
        times.Length.ShouldBe(3);

        await using WalrusBroker second = await WalrusBroker.StartAsync();
        await using WalrusClient restored = new(new WalrusClientOptions { Address = second.Address });
        await WalrusCli.RunAsync("restore", Target, "--at", times[1], "--addr", second.Address);

        (await ReadAsync(restored, Topic)).ShouldBe(before);
        await CheckAsync(restored, second.Address);

        // A topic as it was then can stand beside today's.
        await WalrusCli.RunAsync("restore", Target, Topic, "--as", "orders-then", "--addr", second.Address);
        (await ReadAsync(restored, "orders-then")).Count.ShouldBe(Entries - 2);
    }

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Restore_OfABackupOfAnEarlierBuild_BringsItBack(string build)
    {
        using (FileStream file = File.OpenRead(Path.Combine(BuildsFolder, build)))
        {
            using GZipStream zip = new(file, CompressionMode.Decompress);
            Directory.CreateDirectory(Target);
            await TarFile.ExtractToDirectoryAsync(zip, Target, overwriteFiles: true);
        }

        await WalrusCli.RunAsync("backup", "verify", Target);
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", Target, "--addr", broker.Address);
        await using WalrusClient restored = new(new WalrusClientOptions { Address = broker.Address });
        (await ReadAsync(restored, Topic))
            .ShouldBe(Enumerable.Range(3, Entries - 3).Select(static number => Words(number, EntryOf(number))));
        await CheckAsync(restored, broker.Address);
    }

    /// <summary>Backups that builds have left here: eng/release-stores adds one.</summary>
    public static TheoryData<string> Builds =>
        [.. Directory.EnumerateFiles(BuildsFolder).Select(static path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    private static string BuildsFolder => RepositoryFile.PathOf("tests/Walrus.Broker.Tests/Backups");

    private static async Task CheckAsync(WalrusClient restored, string address)
    {
        (await restored.DescribeAsync(Topic)).OwnSettings.RetentionAge.ShouldBe((long)TimeSpan.FromHours(1).TotalMilliseconds);
        (await restored.GetAsync(Topic))!.Value.ToArray().ShouldBe("order 5"u8.ToArray());
        (await restored.ReceiveBatchAsync(Topic, Group, 100)).Select(static entry => entry.Offset)
            .ShouldBe([3, 5, 7, .. Enumerable.Range(9, Entries - 9).Select(static offset => (long)offset)]);
        Committed(address).ShouldBe(7);
    }

    private static string Words(long offset, EntryData entry) =>
        $"{offset} {entry.Time:O} {SomeEntry.Of(entry.Value, entry.Key, entry.Headers)}";

    private static async Task<List<string>> ReadAsync(WalrusClient client, string topic)
    {
        List<string> entries = [];
        await foreach (LogEntry entry in client.ReadAsync(topic, ReadFrom.Start))
        {
            entries.Add(Words(entry.Offset, entry.Data));
        }

        return entries;
    }

    private async Task<JsonElement> BackupAsync(WalrusBroker broker) =>
        JsonElement.Parse(await WalrusCli.RunAsync("backup", Target, "--json", "--addr", broker.Address));
}
