using System.Text.Json;
using Confluent.Kafka;
using Walrus.Broker.Tests.Compaction;
using Walrus.Broker.Tests.Transactions;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Recovery;

/// <summary>Backups of a cluster that changes while they run, and backups that meet other data.</summary>
public sealed class ConsistentBackupTests : IAsyncLifetime
{
    private readonly TempDirectory _folder = new();
    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    private string Target => _folder.File("backups");

    public async ValueTask InitializeAsync() => await StartAsync("data");

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Backup_OfATransactionThatCommitsDuringTheCopy_LeavesItToTheNextBackup()
    {
        await _client.CreateTopicAsync(Topic, settings: new() { SegmentEntries = new(2) });
        using IProducer<string, string> slow = await Payments.Start(_broker.Address, "slow").BeginAsync("a=slow");
        using IProducer<string, string> quick = Payments.Start(_broker.Address);
        await quick.AbortAsync("b=aborted");
        await quick.CommitAsync("b=quick");

        await BackupAsync(duringCopy: async () =>
        {
            await slow.SendAsync("c=slow");
            slow.CommitTransaction(Wait.Timeout);
        });

        (await RestoreElsewhereAsync()).ShouldBe(["3:b=quick"]);
        await BackupAsync();
        (await RestoreElsewhereAsync()).ShouldBe(["0:a=slow", "3:b=quick", "5:c=slow"]);
    }

    [Fact]
    public async Task Backup_WhoseRecordsAreCompactedAwayByNewerOnes_TakesANewCutAndResumesCompaction()
    {
        await _client.CreateTableAsync();
        await _client.WriteAsync("a=1", "b=1");

        await BackupAsync(duringCopy: async () =>
        {
            await _client.WriteAsync("a=2");
            await _client.CompactAsync();
            await _client.WriteAsync("b=2");
        });

        (await RestoreElsewhereAsync()).ShouldBe(["1:b=1", "2:a=2", "3:b=2"]);
        await _client.CompactAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Backup_WhoseReadOrUnreadRecordsAreDeleted_TakesANewCutAndHasItsTime(int committed)
    {
        await _client.CreateTopicAsync(Topic);
        await _client.WriteAsync("in=1", "in=2");
        await CommitOffsetAsync(committed);
        long changedAt = 0;

        string report = await BackupAsync(duringCopy: async () =>
        {
            changedAt = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
            await _client.WriteAsync("out=2");
            await CommitOffsetAsync(2);
            using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = _broker.Address }).Build();
            await admin.DeleteRecordsAsync([new TopicPartitionOffset(Topic, 0, 2)]);
        });

        (await RestoreElsewhereAsync()).ShouldBe(["2:out=2"]);
        JsonElement.Parse(report).GetProperty("time").GetDateTimeOffset().ToUnixTimeMilliseconds().ShouldBeGreaterThanOrEqualTo(changedAt);
    }

    [Theory]
    [InlineData("BACKUP-OFFSETS")]
    [InlineData("READ ")]
    public async Task Restore_OfABackupThatLostATopic_NamesTheTopic(string deletedBefore)
    {
        await _client.CreateTopicAsync(Topic);
        await _client.WriteAsync("a=1");
        await CommitOffsetAsync(0);

        (await BackupAsync(duringCopy: async () => await _client.DeleteAsync(Topic), deletedBefore)).ShouldMention(Topic, "deleted");

        (await WalrusCli.RunAsync("restore", Target, "--json", "--addr", _broker.Address)).ShouldMention(Topic, "deleted");
    }

    [Fact]
    public async Task Backup_OfAClusterThatWasResetToADiskSnapshot_IsRejected()
    {
        await _client.CreateTopicAsync(Topic);
        await _client.WriteAsync("a=shared");
        await StopAsync();
        Microsoft.VisualBasic.FileIO.FileSystem.CopyDirectory(_folder.File("data"), _folder.File("snapshot"));
        await StartAsync("data");
        await _client.WriteAsync("a=old");
        await BackupAsync();
        await StopAsync();
        await StartAsync("snapshot");
        await _client.WriteAsync("a=new");

        (await WalrusCli.FailAsync("backup", Target, "--addr", _broker.Address)).ShouldMention("offset 1", Topic, "new location");

        (await RestoreElsewhereAsync()).ShouldBe(["0:a=shared", "1:a=old"]);
    }

    [Fact]
    public async Task Backup_BesideForeignFiles_DeletesNone()
    {
        await BackupAsync();
        string foreign = Directory.CreateDirectory(Path.Combine(Target, "topics", "orders")).FullName;
        string[] files = [Path.Combine(foreign, "2025-01.parquet"), Path.Combine(foreign, "a.segment"), Path.Combine(foreign, "b.part")];
        Array.ForEach(files, static file => File.WriteAllText(file, "an export"));

        await BackupAsync();

        Directory.GetFiles(foreign).ShouldBe(files, ignoreOrder: true);
    }

    [Fact]
    public async Task Verify_WithoutACompleteBackup_Fails()
    {
        await BackupAsync();
        File.Delete(Directory.GetFiles(Path.Combine(Target, "backups")).Single());

        (await WalrusCli.FailAsync("backup", "verify", Target)).ShouldMention(Target, "no complete backup");
    }

    [Fact]
    public async Task Resume_IntoTheOriginalOrAnUnrelatedTopic_ChangesNothing()
    {
        await _client.CreateTopicAsync(Topic);
        await _client.WriteAsync("a=1", "b=1");
        await BackupAsync();
        (await WalrusCli.FailAsync("restore", Target, Topic, "--resume", "--addr", _broker.Address)).ShouldMention(Topic, "no restore");
        await _client.DeleteAsync(Topic);
        await _client.CreateTopicAsync(Topic);
        await _client.WriteAsync("other=1");

        (await WalrusCli.FailAsync("restore", Target, Topic, "--resume", "--addr", _broker.Address)).ShouldMention(Topic, "offset 0");

        (await _client.ScanAsync()).ShouldBe(["0:other=1"]);
    }

    [Fact]
    public async Task Restore_UnderANewName_AddsGroupOffsetsOnlyOnRequest()
    {
        await _client.CreateTopicAsync(Topic);
        await _client.WriteAsync("a=1", "b=1");
        await CommitOffsetAsync(1);
        await _client.TakeBatchAsync(Topic, "native", 1);
        await BackupAsync();
        string[] restore = ["restore", Target, Topic, "--as", "copy", "--json", "--addr", _broker.Address];

        (await WalrusCli.RunAsync(restore)).ShouldContain("--with-groups");
        (await _client.ListGroupsAsync("copy")).ShouldBeEmpty();

        await WalrusCli.RunAsync([.. restore, "--resume", "--with-groups"]);
        (await _client.ListGroupsAsync("copy")).Select(static group => group.Group).ShouldBe(["app", "native"], ignoreOrder: true);
    }

    private async Task StartAsync(string directory)
    {
        _broker = await WalrusBroker.StartAsync(new() { DataDirectory = _folder.File(directory) });
        _client = Connect(_broker.Address);
    }

    private async Task CommitOffsetAsync(long offset) =>
        await _client.ResetOffsetsAsync(new("app", GroupKind.Kafka, Topic, new LogPosition(LogPositionKind.Offset, offset)));

    private async Task<string> BackupAsync(Func<Task>? duringCopy = null, string request = "READ ")
    {
        await using RequestHook proxy = new(_broker.Address, request, duringCopy ?? (static () => Task.CompletedTask));
        return await WalrusCli.RunAsync("backup", Target, "--json", "--addr", proxy.Address);
    }

    private async Task<List<string>> RestoreElsewhereAsync()
    {
        await using WalrusBroker target = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", Target, "--addr", target.Address);
        await using WalrusClient client = Connect(target.Address);
        return await client.ScanAsync();
    }

    private async Task StopAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
    }
}
