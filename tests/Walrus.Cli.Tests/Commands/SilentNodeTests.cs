using Walrus.Cli.Tests.Broker;
using Walrus.Client;
using Walrus.Testing.Network;

namespace Walrus.Cli.Tests.Commands;

public sealed class SilentNodeTests
{
    [Fact]
    public async Task State_FirstAddressIsFrozen_SucceedsAtTheNext()
    {
        await using var frozen = new FakeServer();
        await using var live = new FakeBroker();
        live.Register("logs");
        using var harness = new CliHarness
        {
            Time = new ShortPauses(),
            SilenceTimeout = new WalrusClientOptions().SilenceTimeout,
        };
        var addresses = $"127.0.0.1:{frozen.Port},{live.Address}";

        var result = await harness.RunAsync("state", "logs", "--addr", addresses, "--timeout", "10m").Soon();

        result.Code.ShouldBe(0, result.Error);
    }
}
