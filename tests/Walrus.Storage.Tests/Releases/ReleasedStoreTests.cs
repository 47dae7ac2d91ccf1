using System.Formats.Tar;
using System.IO.Compression;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Storage.Tests.Releases;

/// <summary>
/// Stores that programs wrote with a released engine open with this one, and nothing of them is another. <c>eng/release-stores</c> adds the
/// store of a release.
/// </summary>
public sealed class ReleasedStoreTests
{
    private static readonly string Stores = RepositoryFile.PathOf("tests/Walrus.Storage.Tests/Releases/Stores");

    public static TheoryData<string> Builds =>
        [.. Directory.EnumerateFiles(Stores, "*.tar.gz").Select(path => Path.GetFileName(path)[..^".tar.gz".Length])];

    [Theory]
    [MemberData(nameof(Builds))]
    public async Task Store_OfAReleasedEngine_HasEverythingAndTakesMore(string build)
    {
        using TempDirectory directory = new();
        await using (FileStream file = File.OpenRead(Path.Combine(Stores, $"{build}.tar.gz")))
        await using (GZipStream zip = new(file, CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(zip, directory.Path, overwriteFiles: true);
        }

        string expected = await File.ReadAllTextAsync(Path.Combine(Stores, $"{build}.txt"));
        await using (LogEngine engine = await LogEngine.OpenAsync(StoreText.Options(directory.Path)))
        {
            StoreText.Of(engine).ShouldBe(expected);
        }

        await using LogEngine again = await LogEngine.OpenAsync(StoreText.Options(directory.Path));
        StoreText.Of(again).ShouldBe(expected, "what this engine has made of it opens, too");
        PartitionLog log = again.FindTopic(new TopicName("orders"))!.Partitions[0];
        Offset end = log.End;
        (await log.AppendAsync("more"u8)).First.ShouldBe(end);
        (await log.GetCursor(new CursorName("billing")).ReadNextAsync()).ShouldNotBeNull();
    }
}
