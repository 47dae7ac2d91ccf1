using System.Formats.Tar;
using System.IO.Compression;
using Walrus.Broker.Tests.Tools;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Recovery;

/// <summary>Release 0.1.1267 backed up 100 records of 5 keys in <c>cp</c> (compact) and <c>cd</c> (compact,delete for a minute).</summary>
public sealed class KeptHistoryTests
{
    private const string Archive = "tests/Walrus.Broker.Tests/Recovery/Stored/0.1.1267-compact.tar.gz";

    [Theory]
    [InlineData("cp", "compact", "")]
    [InlineData("cd", "compact,delete", "")]
    [InlineData("copy", "compact,delete", "cd --as copy")]
    public async Task Restore_OfATopicThatWasNeverCompacted_KeepsEveryRecord(string topic, string policy, string selection)
    {
        using TempDirectory backup = new();
        await using (GZipStream zip = new(File.OpenRead(RepositoryFile.PathOf(Archive)), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(zip, backup.Path, overwriteFiles: true);
        }

        await using Workbench bench = await Workbench.StartAsync();

        string said = await bench.CliAsync($"restore {backup.Path} {selection}".TrimEnd());

        said.ShouldContain($"`topics configure {topic} cleanup.policy={policy}`");
        (await bench.CliAsync($"topics compact {topic}", code: 1)).ShouldContain("cleanup.policy");
        (await bench.CliAsync($"consume {topic}")).Split('\n').Length.ShouldBe(100);
    }
}
