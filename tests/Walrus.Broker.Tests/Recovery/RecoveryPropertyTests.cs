using System.Text.Json;
using Confluent.Kafka;
using Walrus.Broker.Tests.Compaction;
using Walrus.Broker.Tests.Tiering;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Recovery;

/// <summary>
/// Loses a cluster several times, and recovers it from its backup or from its bucket. All generations share one backup directory. The seed
/// draws the topics and the requests. Rollovers, uploads, retention and compaction run at their own pace.
/// </summary>
[Trait("Run", "long")]
[Trait("Gate", "yes")]
public sealed class RecoveryPropertyTests : IAsyncDisposable
{
    private const int Generations = 3;

    private readonly TempDirectory _backups = new();
    private readonly List<TestStore> _buckets = [new()];
    private string _lastBackup = "";
    private Random _random = null!;
    private ModelTopic[] _topics = [];
    private RecoveryGeneration _cluster = null!;

    public static TheoryData<int> AllSeeds => [.. Enumerable.Range(1, Seeds.Count(first: 2, all: 12))];

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _backups.Dispose();
        _buckets.ForEach(static bucket => bucket.Dispose());
    }

    [Theory]
    [MemberData(nameof(AllSeeds))]
    public async Task Recovery_OverSeveralGenerations_MatchesTheModel(int seed)
    {
        _random = new Random(seed);
        _topics =
        [
            new("events", "delete", IsTiered: true, HasRetention: false, _random.Next(3, 9)),
            new("table", _random.Next(2) == 0 ? "compact" : "compact,delete", IsTiered: true, HasRetention: false, _random.Next(6, 30)),
            new("local", "delete", IsTiered: false, HasRetention: false, SegmentRecords: 1_000),
            DrawTopic("fourth"),
            DrawTopic("fifth"),
        ];
        _cluster = await RecoveryGeneration.StartAsync(_buckets[^1], _topics, _random);
        await _cluster.CreateTopicsAsync();
        for (int generation = 0; generation < Generations; generation++)
        {
            await _cluster.RunAsync(steps: 20);
            await BackupAsync(_cluster.Address);
            await _cluster.RunAsync(steps: 20);

            // The bits of the seed select the sequence, so that eight seeds cover all of them.
            await (((seed >> generation) & 1) == 1 ? RebuildAsync() : RestoreAsync());
            await _cluster.RegisterSchemaAsync();
        }

        await WalrusCli.RunAsync("backup", "verify", _backups.Path);
    }

    private ModelTopic DrawTopic(string name) => new(
        name,
        _random.GetItems(["delete", "compact", "compact,delete"], 1)[0],
        IsTiered: _random.Next(2) == 0,
        HasRetention: _random.Next(2) == 0,
        SegmentRecords: _random.Next(2) == 0 ? _random.Next(2, 9) : 1_000);

    /// <summary>Open transactions commit during the copy. The backup must hold the state before that, or the state after it.</summary>
    private async Task RestoreAsync()
    {
        (RecoveryModel before, bool compacts) = (_cluster.Model, _random.Next(3) == 0);
        await using (RequestHook proxy = new(_cluster.Address, "READ ", compacts ? CompactAcrossCommitsAsync : _cluster.CommitAllAsync))
        {
            await BackupAsync(proxy.Address);
        }

        RecoveryModel after = _cluster.Model;
        _buckets.Add(new TestStore());
        await ReplaceClusterAsync();
        await RestoreLastBackupAsync(_cluster.Address);

        _cluster.Model = await _cluster.ReadAsync();
        new[] { before, after }.Select(state => state.CheckRestore(_cluster.Model, _topics)).MinBy(Enumerable.Count).ShouldBeEmpty();
        _cluster.UsedSchemaIds.UnionWith(before.Schemas.Keys);
    }

    private async Task RebuildAsync()
    {
        await (_random.Next(4) > 0 ? CompactAcrossCommitsAsync() : Task.CompletedTask);
        Dictionary<TopicPartition, long> safeEnds = await _cluster.WaitForUploadsAsync();
        await BackupAsync(_cluster.Address);
        (TopicPartition Partition, long End)[] backedUp = await _cluster.StableEndsAsync();

        // The last requests come just before the loss. The last schema never reaches the bucket.
        RecoveryGeneration lost = _cluster;
        await lost.DeleteRecordsAsync(_topics[0]);
        string[] oldest = await lost.OldestObjectsAsync(safeEnds);
        _buckets[^1].IsDown = true;
        await lost.RegisterSchemaAsync();
        await ReplaceClusterAsync();

        string[] adopt = ["restore", _buckets[^1].Location, "--adopt", "--addr", _cluster.Address];
        if (oldest is [var key, ..])
        {
            File.Move(_buckets[^1].PathOf(key), _backups.File("hidden"));
            (await WalrusCli.FailAsync(adopt)).ShouldContain("--drop-unknown");
            File.Move(_backups.File("hidden"), _buckets[^1].PathOf(key));
        }

        await WalrusCli.RunAsync(adopt);

        _cluster.Model = await _cluster.ReadAsync();
        lost.Model.CheckRebuild(_cluster.Model, _topics, safeEnds).ShouldBeEmpty();
        _cluster.UsedSchemaIds.UnionWith(lost.UsedSchemaIds);

        // The rebuilt cluster gives the offsets of the last backup to other records.
        foreach ((TopicPartition partition, long end) in backedUp)
        {
            await _cluster.FillAsync(partition, end);
        }

        await BackupAsync(_cluster.Address);
        using TestStore bucket = new();
        await using RecoveryGeneration copy = await RecoveryGeneration.StartAsync(bucket, _topics, _random);
        await RestoreLastBackupAsync(copy.Address);
        _cluster.Model.CheckRestore(await copy.ReadAsync(), _topics).ShouldBeEmpty();
    }

    private async Task BackupAsync(string address)
    {
        string report = await WalrusCli.RunAsync("backup", _backups.Path, "--keep", "2", "--json", "--addr", address);
        _lastBackup = JsonElement.Parse(report).GetProperty("time").GetString()!;
    }

    private Task<string> RestoreLastBackupAsync(string address) =>
        WalrusCli.RunAsync("restore", _backups.Path, "--at", _lastBackup, "--addr", address);

    private async Task CompactAcrossCommitsAsync()
    {
        foreach (ModelTopic topic in _topics)
        {
            await _cluster.RequestCompactionAsync(topic);
        }

        await _cluster.CommitAllAsync();
        await _cluster.WaitForCompactionAsync();
    }

    private async Task ReplaceClusterAsync()
    {
        await _cluster.DisposeAsync();
        _buckets[^1].IsDown = false;
        _cluster = await RecoveryGeneration.StartAsync(_buckets[^1], _topics, _random);
    }
}
