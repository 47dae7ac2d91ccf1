using System.Text;
using Walrus.Broker;
using Walrus.Client;

namespace Walrus.Node.Tests.Hosting;

/// <summary>Brokers as a test or a program has them in its own process.</summary>
public sealed class WalrusBrokerTests
{
    [Fact]
    public async Task Broker_OfATest_ServesClientsAndLeavesNothingBehind()
    {
        string directory;
        await using (WalrusBroker broker = await WalrusBroker.StartAsync())
        {
            directory = broker.DataDirectory;
            (await RoundTripAsync(broker, "hello")).ShouldBe(["hello"]);
            Directory.Exists(directory).ShouldBeTrue();
        }

        Directory.Exists(directory).ShouldBeFalse();
    }

    [Fact]
    public async Task Broker_WithAFolder_GoesOnWhereItWas()
    {
        using Testing.TempDirectory folder = new();
        WalrusBrokerOptions options = new() { DataDirectory = folder.File("data") };
        await using (WalrusBroker first = await WalrusBroker.StartAsync(options))
        {
            await RoundTripAsync(first, "one");
        }

        await using WalrusBroker second = await WalrusBroker.StartAsync(options);
        (await RoundTripAsync(second, "two")).ShouldBe(["one", "two"]);
    }

    [Fact]
    public async Task Brokers_ThatJoin_AreACluster()
    {
        await using WalrusBroker first = await WalrusBroker.StartAsync();
        await using WalrusBroker second = await WalrusBroker.StartAsync(new WalrusBrokerOptions { NodeId = 2, Join = first.NodeAddress });
        await RoundTripAsync(first, "from the first");
        (await RoundTripAsync(second, "from the second")).ShouldBe(["from the first", "from the second"]);
    }

    [Fact]
    public async Task Options_WithAnAddressThatIsNone_AreRefusedByName() =>
        (await Should.ThrowAsync<ArgumentException>(() => WalrusBroker.StartAsync(new WalrusBrokerOptions { Join = "nowhere" }))).Message
            .ShouldContain("nowhere");

    private static async Task<List<string>> RoundTripAsync(WalrusBroker broker, string text)
    {
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.RegisterAsync("notes");
        await client.PutAsync("notes", text);
        List<string> all = [];
        await foreach (LogEntry entry in client.ReadAsync("notes", ReadFrom.Start))
        {
            all.Add(Encoding.UTF8.GetString(entry.Payload.Span));
        }

        return all;
    }
}
