using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelZeroBuildTests(LevelZeroBuild older) : MixedBuildsTests(older), IClassFixture<LevelZeroBuild>
{
    [Fact]
    public async Task Client_AtABrokerOfLevelZero_FallsBackToTextAndRefusesKeys()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, Topic);

        (await client.PutAsync(Topic, new EntryData("plain"))).ShouldBeNull();
        (await Should.ThrowAsync<BrokerTooOldException>(() => client.PutAsync(Topic, new EntryData("keyed") { Key = "42"u8.ToArray() })))
            .Message.ShouldMention("only text");

        (await client.ReadAsync(Topic, ReadFrom.Start).Select(static entry => entry.Data.Text).ToListAsync()).ShouldBe(["plain"]);
        (await client.ReceiveAsync(Topic, Group, new GroupOptions { IsWhole = true }).Select(static entry => entry.Data.Text).ToListAsync())
            .ShouldBe(["plain"]);
    }
}
