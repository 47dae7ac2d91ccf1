using System.Runtime.ExceptionServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

[SupportedOSPlatform("windows")]
public sealed class WindowsTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Start_WhileAScannerHoldsEveryFile_RetriesUntilEachIsClosed()
    {
        await PutAsync(_folder.Path);
        FileStream[] held = [.. Directory.EnumerateFiles(_folder.Path, "*", SearchOption.AllDirectories).Select(File.OpenRead)];
        AppDomain.CurrentDomain.FirstChanceException += CloseAfterConflict;
        try
        {
            (await PutAsync(_folder.Path)).ShouldBe(1);

            held.Count(static file => !file.CanRead).ShouldBeGreaterThan(1);
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= CloseAfterConflict;
            Array.ForEach(held, static file => file.Dispose());
        }

        void CloseAfterConflict(object? sender, FirstChanceExceptionEventArgs thrown) =>
            Array.Find(held, file => thrown.Exception.Message.Contains(file.Name, StringComparison.Ordinal))?.Dispose();
    }

    [Fact]
    public async Task Dispose_WhileAScannerHoldsAFile_DeletesTheOthers()
    {
        WalrusBroker broker = await WalrusBroker.StartAsync();
        await using (FileStream held = File.Create(Path.Combine(broker.DataDirectory, "scanned")))
        {
            await broker.DisposeAsync();

            Directory.GetFileSystemEntries(broker.DataDirectory).ShouldBe([held.Name]);
        }

        Directory.Delete(broker.DataDirectory, recursive: true);
    }

    [Fact]
    public async Task Start_OnANetworkShare_KeepsRecords()
    {
        string share = $@"\\localhost\{_folder.Path[0]}${_folder.Path[2..]}";
        Assert.SkipUnless(Directory.Exists(share), "Needs access to the drive's administrative share.");

        await PutAsync(Path.Combine(share, "data"));

        (await PutAsync(Path.Combine(share, "data"))).ShouldBe(1);
    }

    [Fact]
    public async Task DataKeysAndBackups_InAFolderThatEveryoneReads_ArePrivate()
    {
        SecurityIdentifier everyone = new(WellKnownSidType.WorldSid, null);
        DirectorySecurity open = new DirectoryInfo(_folder.Path).GetAccessControl();
        open.AddAccessRule(new FileSystemAccessRule(
            everyone, FileSystemRights.Read, InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit, default, default));
        new DirectoryInfo(_folder.Path).SetAccessControl(open);

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = _folder.File("data") });
        await WalrusCli.RunAsync("backup", _folder.File("backup"), "--addr", broker.Address);
        await OwnerOnly.OpenWrite(_folder.File("ca.key"), FileMode.CreateNew).DisposeAsync(); // Wine cannot run `certs new`.
        await File.WriteAllTextAsync(_folder.File("ca.crt"), "");

        IsPublic(_folder.File("ca.crt")).ShouldBeTrue();
        string[] secrets =
        [
            _folder.File("ca.key"), _folder.File("data"), _folder.File("backup"),
            .. Directory.GetFileSystemEntries(_folder.File("backup"), "*", SearchOption.AllDirectories),
        ];
        secrets.Where(IsPublic).ShouldBeEmpty();

        bool IsPublic(string path) => new FileSecurity(path, AccessControlSections.Access)
            .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
            .Cast<FileSystemAccessRule>().Any(rule => rule.IdentityReference == everyone);
    }

    /// <summary>Runs a broker for one record, and returns the record's offset.</summary>
    private static async Task<long?> PutAsync(string directory)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = directory });
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        return (await client.PutAsync("logs", new EntryData("herring"))).Offset;
    }
}
