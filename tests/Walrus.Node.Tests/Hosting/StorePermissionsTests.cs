using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Node;
using Walrus.Broker.Telemetry;
using Walrus.Testing;

namespace Walrus.Node.Tests.Hosting;

[UnsupportedOSPlatform("windows")]
public sealed class StorePermissionsTests
{
    [Theory]
    [InlineData("755", "700")]
    [InlineData("1777", "1777")]
    public async Task Start_InANewOrReadableDirectory_ClosesTheStoreToOtherAccounts(string rootBefore, string rootAfter)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        string root = node.Options.DataDirectory;
        string[] folders = Directory.GetDirectories(root);
        folders.Append(root).Select(File.GetUnixFileMode).Distinct().ShouldBe([Mode("700")]);
        Array.ForEach(folders, static folder => File.SetUnixFileMode(folder, Mode("755")));
        File.SetUnixFileMode(root, Mode(rootBefore));

        await node.RestartAsync();

        File.GetUnixFileMode(root).ShouldBe(Mode(rootAfter));
        folders.Select(File.GetUnixFileMode).Distinct().ShouldBe([Mode("700")]);
    }

    [Fact]
    public void Restrict_WhenOneDirectoryFails_WarnsAndContinues()
    {
        using TempDirectory store = new();
        DirectoryInfo packs = Directory.CreateDirectory(store.File("packs"), Mode("755"));
        using (ILoggerFactory logs = LoggerFactory.Create(log => log.AddNodeLogging(new(), FileLoggerProvider.Open(store.File("log")))))
        {
            StorePermissions.Restrict(store.Path, logs.CreateLogger("test"));
        }

        File.ReadAllText(store.File("log")).ShouldMention("[1017]", store.File("journal"));
        File.GetUnixFileMode(packs.FullName).ShouldBe(Mode("700"));
    }

    private static UnixFileMode Mode(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);
}
