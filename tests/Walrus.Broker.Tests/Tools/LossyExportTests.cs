using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Tools;

public sealed class LossyExportTests
{
    [Theory]
    [InlineData("key", "value", "a key")]
    [InlineData(null, "two\nlines", "a line break")]
    public async Task Export_AsTextThatCannotHoldTheRecord_FailsUnlessOnlyValuesAreWanted(string? key, string value, string part)
    {
        using TempDirectory folder = new();
        string data = folder.File("data");
        string stored;
        await using (WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = [new("orders")], DataDirectory = data }))
        {
            await broker.TestKit.SeedAsync("orders", new WalrusRecord(key, value));
            await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
            stored = $"__seg.{(await client.DescribeAsync("orders")).Id}";
            await CheckAsync("export", "orders", "--addr", broker.Address);
        }

        await CheckAsync("export", stored, "--data-dir", data);

        async Task CheckAsync(params string[] export)
        {
            (await WalrusCli.FailAsync(export)).ShouldMention("offset 0", part, "--output json");
            (await WalrusCli.FailAsync([.. export, folder.File("saved")])).ShouldMention(part);
            File.Exists(folder.File("saved")).ShouldBeFalse();
            (await WalrusCli.RunAsync([.. export, "--values-only"])).ShouldBe($"{value}\n");
            (await WalrusCli.RunAsync([.. export, "--output", "json"])).Count('\n').ShouldBe(1);
        }
    }
}
