using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests;

/// <summary>`walrus-cli backup` of a running broker, and `restore` into another one.</summary>
public sealed class BackupTests : IDisposable
{
    private const string Topic = "orders";
    private const string Group = "billing";
    private const int Entries = 20;

    private static readonly TopicPartition Partition = new(Topic, 0);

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
            KeepForLaterBuilds();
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

    private static EntryData EntryOf(int number) => new()
    {
        Value = number == 10 ? null : Encoding.UTF8.GetBytes($"order {number}"),
        Key = number == 11 ? null : new byte[] { 0xFF, (byte)number },
        Headers = [new("trace", new byte[] { 1, 2 }), new("trace", null)],
        Time = DateTimeOffset.UnixEpoch.AddDays(number),
    };

    private static string Words(long offset, EntryData entry) =>
        $"{offset} {entry.Time:O} {SomeEntry.Of(entry.Value, entry.Key, entry.Headers)}";

    private void KeepForLaterBuilds()
    {
        if (Environment.GetEnvironmentVariable("WALRUS_KEEP_BACKUP") is { Length: > 0 } path)
        {
            using FileStream file = File.Create(path);
            using GZipStream zip = new(file, CompressionLevel.SmallestSize);
            TarFile.CreateFromDirectory(Target, zip, includeBaseDirectory: false);
        }
    }

    private static async Task FillAsync(WalrusClient client)
    {
        await client.RegisterAsync(Topic);
        await client.ConfigureAsync(Topic, new SettingsPatch { RetentionAge = new SettingChange<TimeSpan>(TimeSpan.FromHours(1)) });
        for (int number = 0; number < Entries; number++)
        {
            await client.PutAsync(Topic, EntryOf(number));
        }
    }

    /// <summary>The topic begins at 3, the shared cursor stands at 5, a Kafka group at 7, and ours has done with 4, 6 and 8.</summary>
    private static async Task MoveConsumersAsync(WalrusClient client, string address)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = address }).Build();
        await admin.DeleteRecordsAsync([new TopicPartitionOffset(Partition, 3)]);
        await client.GetAsync(Topic);
        await client.GetAsync(Topic);
        IReadOnlyList<Delivery> received = await client.ReceiveBatchAsync(Topic, Group, 6);
        foreach (Delivery even in received.Where(static entry => entry.Offset % 2 == 0))
        {
            (await even.AckAsync()).ShouldBeTrue();
        }

        using IConsumer<Ignore, Ignore> consumer = Consumer(address);
        consumer.Commit([new TopicPartitionOffset(Partition, 7)]);
    }

    private static long Committed(string address)
    {
        using IConsumer<Ignore, Ignore> consumer = Consumer(address);
        return consumer.Committed([Partition], Wait.Timeout).ShouldHaveSingleItem().Offset.Value;
    }

    private static IConsumer<Ignore, Ignore> Consumer(string address) =>
        new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig { BootstrapServers = address, GroupId = Group }).Build();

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
