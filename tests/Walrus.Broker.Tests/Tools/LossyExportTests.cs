using Walrus.Testing;

namespace Walrus.Broker.Tests.Tools;

public sealed class LossyExportTests
{
    [Theory]
    [InlineData("key", "value", "text", true)]
    [InlineData(null, "two\nlines", "text", true)]
    [InlineData(null, "value", "text", false)]
    [InlineData("key", "two\nlines", "json", false)]
    public async Task Export_ToAFile_WarnsIfAnImportCannotRestoreTheRecord(string? key, string value, string format, bool warns)
    {
        using TempDirectory folder = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = [new("orders")] });
        await broker.TestKit.SeedAsync("orders", new WalrusRecord(key, value));

        string notes = await WalrusCli.NotesAsync("export", "orders", folder.File("saved"), "--output", format, "--addr", broker.Address);

        notes.ShouldContain("exported 1 record");
        notes.Contains("--output json", StringComparison.Ordinal).ShouldBe(warns);
    }
}
