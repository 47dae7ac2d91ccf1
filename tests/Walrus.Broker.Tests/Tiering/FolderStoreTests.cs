using System.Text;
using Walrus.ObjectStorage;
using Walrus.ObjectStorage.S3;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests.Tiering;

public sealed class FolderStoreTests : ObjectStoreContract, IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("../a")]
    [InlineData("a//b")]
    [InlineData("/a")]
    public async Task Key_ThatLeavesTheDirectory_IsRejected(string key)
    {
        using IObjectStore store = Open();

        await Should.ThrowAsync<ArgumentException>(() => store.DeleteAsync(key, default));
    }

    [Fact]
    public async Task Put_WhoseFlushFails_ThrowsAndLeavesNoObject()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs Linux.");
        using FolderObjectStore store = new(_folder.Path);
        File.CreateSymbolicLink(_folder.File("a.part"), "/dev/zero"); // The device accepts writes, but no flush.

        (await Should.ThrowAsync<ObjectStoreException>(store.PutAsync("a", new byte[1], default))).Message.ShouldContain("cannot flush");

        Directory.GetFileSystemEntries(_folder.Path).ShouldBeEmpty();
    }

    [Fact]
    public async Task Requests_ToAHungFolder_CanBeCancelled()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs Linux.");
        string[] pipes = [_folder.File("a"), _folder.File("b.part")]; // Opening a named pipe blocks until its other end is open.
        await using ChildProcess mkfifo = ChildProcess.Start("mkfifo", pipes, _folder.Path);
        (await mkfifo.WaitForExitAsync()).ShouldBe(0);
        using FolderObjectStore store = new(_folder.Path);
        using CancellationTokenSource stop = new();
        List<Task> requests = [store.PutAsync("b", new byte[1], stop.Token), store.GetLengthAsync("a", stop.Token)];
        (await store.GetLengthAsync("other", default).Soon()).ShouldBeNull();
        requests.AddRange(Enumerable.Range(0, 100).Select(_ => store.ReadAsync("a", 0, new byte[1], stop.Token)));
        requests.AddRange(store.DeleteAsync("c", stop.Token), store.TryCreateAsync("c", new byte[1], stop.Token));

        await stop.CancelAsync();

        await Wait.UntilAsync(() => requests.TrueForAll(static request => request.IsCanceled));
        await using ChildProcess release = ChildProcess.Start("sh", ["-c", ": <>a <>b.part"], _folder.Path);
        await release.WaitForExitAsync();
    }

    [Fact]
    public async Task Calls_ThatBlock_UseABoundedNumberOfThreadsOutsideThePool()
    {
        BlockingCalls calls = new();
        using ManualResetEventSlim mount = new();
        using CancellationTokenSource stop = new();
        Task<bool>[] running = [.. Enumerable.Range(0, BlockingCalls.ThreadsMax).Select(_ => calls.RunAsync(BlockOutsideThePool, default))];
        Task<bool> queued = calls.RunAsync(BlockOutsideThePool, stop.Token);

        await stop.CancelAsync();
        await Wait.UntilAsync(() => queued.IsCanceled);
        mount.Set();

        (await Task.WhenAll(running)).ShouldNotContain(false);

        bool BlockOutsideThePool() => mount.Wait(Wait.Timeout) && Thread.CurrentThread is { IsThreadPoolThread: false, IsBackground: true };
    }

    [Theory]
    [InlineData("utf-8", "[default]\r\n# keys\r\nAWS_ACCESS_KEY_ID = \"id\"\r\naws_secret_access_key=se=cret \r\n")]
    [InlineData("utf-16", "aws_access_key_id=id\naws_secret_access_key=se=cret")]
    public void CredentialsFile_AsPeopleSaveIt_IsRead(string encoding, string text)
    {
        File.WriteAllText(_folder.File("keys"), text, Encoding.GetEncoding(encoding));

        Dictionary<string, string>? keys = new ObjectStoreSettings("s3://b") { Credentials = _folder.File("keys") }.ReadCredentials();

        (keys!["aws_access_key_id"], keys["aws_secret_access_key"]).ShouldBe(("id", "se=cret"));
    }

    [Theory]
    [InlineData("s3://bucket", null, "needs credentials")]
    [InlineData("s3://bucket", "aws_access_key_id = hidden", "aws_secret_access_key")]
    [InlineData("s3://bucket", "hidden", "name = value")]
    [InlineData("s3://bucket/a/../b", "", "not a valid location")]
    [InlineData("s3://", "", "s3://BUCKET/PREFIX")]
    public void Settings_ThatAreInvalid_NameTheFixAndNoSecret(string location, string? keys, string fix)
    {
        File.WriteAllText(_folder.File("keys"), keys);
        ObjectStoreSettings settings =
            new(location) { Endpoint = new Uri("http://127.0.0.1:1"), Credentials = keys is null ? null : _folder.File("keys") };

        string message = Should.Throw<ObjectStoreException>(() => new S3ObjectStore(settings)).Message;

        message.ShouldContain(fix);
        message.ShouldNotContain("hidden");
    }

    [Theory]
    [InlineData("s3://id:hidden@bucket", "http://127.0.0.1:1")]
    [InlineData("s3://bucket", "http://id:hidden@127.0.0.1:1")]
    public async Task Cli_WithAKeyInAUrl_FailsWithoutRepeatingIt(string target, string endpoint)
    {
        string error = await WalrusCli.FailAsync("backup", "list", target, "--endpoint", endpoint);

        error.ShouldMention("keys");
        error.ShouldNotContain("hidden");
    }

    protected override IObjectStore Open() => new FolderObjectStore(_folder.File($"{Guid.NewGuid()}"));

    protected override IObjectStore OpenRejecting()
    {
        Directory.CreateDirectory(_folder.File("a"));
        return new FolderObjectStore(_folder.Path);
    }
}
