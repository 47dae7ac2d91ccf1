using System.Text.Json;
using Walrus.Broker.Tests.Tools;
using Walrus.Protocol;

namespace Walrus.Broker.Tests.Recovery;

/// <summary>What a restore must leave alone in its target, and what it must not bring back.</summary>
public sealed class RestoreTargetTests : IAsyncLifetime
{
    private Workbench _source = null!;
    private Workbench _target = null!;

    private string Backups => _source.Folder.File("backups");

    public async ValueTask InitializeAsync()
    {
        _source = await Workbench.StartAsync();
        _target = await Workbench.StartAsync();
        _source.Write("old", "the old password");
        _source.Write("new", "the new password");
        await RunAsync(_source, "topics create clicks", "put clicks one");
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --resume")]
    public async Task FullRestore_IntoAClusterInUse_ChangesNothing(string option)
    {
        await RunAsync(
            _source, "cluster defaults retention_age=5s", "users create shop --no-password --login-by token", "grants add shop all *",
            "groups config mail share.delivery.count.limit=2", $"backup {Backups}");
        await RunAsync(_target, "topics create ledger", "put ledger paid");
        string before = await DescribeAsync(_target);

        (await _target.CliAsync($"restore {Backups}{option}", code: 1)).ShouldMention("'ledger'", "name the topics", "nothing was changed");
        (await _target.Client.TopicsAsync()).ShouldNotContain(static topic => topic.Name == "clicks");
        await _target.CliAsync($"restore {Backups} clicks");

        (await DescribeAsync(_target)).ShouldBe(before);
    }

    [Fact]
    public async Task FullRestore_ThatWouldShortenAnEmptyTopicsRetention_WaitsForThatTopicsOwnSetting()
    {
        await RunAsync(_source, "cluster defaults retention_age=1h", $"backup {Backups}");
        await RunAsync(_target, "topics create ledger");

        (await _target.CliAsync($"restore {Backups}", code: 1)).ShouldMention("'ledger'", "retention.ms", "nothing was changed");

        await RunAsync(_target, "topics configure ledger retention.ms=-1", $"restore {Backups}");
    }

    [Fact]
    public async Task FullRestore_OfABackupWithoutADefaultPartitioner_RemovesTheTargets()
    {
        await RunAsync(_source, $"backup {Backups}");

        await RunAsync(_target, "cluster defaults partitioner=murmur2", $"restore {Backups}");

        (await _target.Client.DefaultsAsync()).Partitioner.ShouldBe((await _source.Client.DefaultsAsync()).Partitioner);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FullRestore_IntoAClusterThatDeletedTheUser_DoesNotReviveIt(bool isSameCluster)
    {
        await RunAsync(_source, "users create shop --new-password-file ~/old", "grants add shop all *", $"backup {Backups}");
        Workbench target = isSameCluster ? _source : _target;
        string first = isSameCluster ? "topics delete clicks" : "users create shop --no-password --login-by token";
        await RunAsync(target, first, "users delete shop");

        await target.CliAsync($"restore {Backups}");

        AccessDocument access = await target.Client.AccessAsync();
        access.Users.ShouldBeEmpty();
        access.Grants.ShouldBeEmpty();
        (await target.CliAsync("consume clicks")).ShouldBe("one");
    }

    [Fact]
    public async Task FullRestore_OfAnOlderBackup_TakesUsersAndPasswordsFromTheNewest()
    {
        await RunAsync(_source, "users create gone --new-password-file ~/old", "users create shop --new-password-file ~/old");
        string report = await WalrusCli.RunAsync("backup", Backups, "--json", "--addr", _source.Cluster.AddressOf(1));
        await RunAsync(
            _source, "users delete gone", "users password shop --new-password-file ~/new", "put clicks two", $"backup {Backups}");

        await _target.CliAsync($"restore {Backups} --at {JsonElement.Parse(report).GetProperty("time")}");

        (await _target.CliAsync("consume clicks")).ShouldBe("one");
        await _target.CliAsync($"topics --user gone --password-file {_source.Folder.File("old")}", code: 1);
        await _target.CliAsync($"topics --user shop --password-file {_source.Folder.File("old")}", code: 1);
        await _target.CliAsync($"topics --user shop --password-file {_source.Folder.File("new")}");
    }

    [Fact]
    public async Task FullRestore_ThatCouldNotRequireLogins_StopsBeforeTheRecords()
    {
        await RunAsync(
            _source, "users create admin --role admin --new-password-file ~/old", "access required",
            $"backup {Backups} --user admin --password-file ~/old");
        await RunAsync(_target, "users create admin --no-password --login-by token", "users delete admin");

        (await _target.CliAsync($"restore {Backups}", code: 1)).ShouldMention("--role admin", "nothing was changed");

        (await _target.Client.TopicsAsync()).ShouldNotContain(static topic => topic.Name == "clicks");
    }

    [Fact]
    public async Task Restore_OfOneTopic_BringsItsSchemas()
    {
        await BackUpWithASchemaAsync();

        await _target.CliAsync($"restore {Backups} orders");

        (await _target.CliAsync("consume orders --decode")).ShouldBe("'herring'");
        (await _target.CliAsync("schemas list")).ShouldNotContain("other-value");
    }

    [Fact]
    public async Task Restore_OfOneTopicWhoseSchemaIdIsInUse_StopsBeforeTheRecords()
    {
        await BackUpWithASchemaAsync();
        _target.Write("own.avsc", "'long'");
        await _target.CliAsync("schemas register orders-value ~/own.avsc");

        (await _target.CliAsync($"restore {Backups} orders", code: 1)).ShouldMention("schema ID 1", "--without-schemas");
        await _target.CliAsync($"restore {Backups} orders --without-schemas");

        (await _target.CliAsync("schemas get orders-value")).ShouldBe("'long'");
    }

    private static async Task RunAsync(Workbench bench, params string[] commands)
    {
        foreach (string command in commands)
        {
            await bench.CliAsync(command);
        }
    }

    private static async Task<string> DescribeAsync(Workbench bench) =>
        await bench.Client.DefaultsJsonAsync() + await bench.Client.AccessJsonAsync() + await bench.CliAsync("groups config mail");

    private async Task BackUpWithASchemaAsync()
    {
        _source.Write("order.avsc", "'string'");
        _source.Write("other.avsc", "'int'");
        await RunAsync(
            _source, "schemas register orders-value ~/order.avsc", "schemas register other-value ~/other.avsc", "topics create orders");
        await _source.CliAsync("produce orders --schema orders-value", "'herring'");
        await _source.CliAsync($"backup {Backups}");
    }
}
