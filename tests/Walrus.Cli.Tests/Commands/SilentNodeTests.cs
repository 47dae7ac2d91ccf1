using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Cli.Tests.Broker;
using Walrus.Client;
using Walrus.Testing.Network;

namespace Walrus.Cli.Tests.Commands;

public sealed class SilentNodeTests
{
    [Fact]
    public async Task State_FirstAddressIsFrozen_SucceedsAtTheNext()
    {
        await using var frozen = new FakeServer { Greeting = null };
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

    [Fact]
    public async Task Put_TimeoutIsShorterThanTheSilenceTimeout_SucceedsAtTheNextAddress()
    {
        await using var frozen = new FakeServer { Greeting = null };
        await using var live = new FakeBroker();
        live.Register("logs");
        using var harness = new CliHarness { Time = TimeProvider.System, SilenceTimeout = TimeSpan.FromHours(1) };
        var addresses = $"127.0.0.1:{frozen.Port},{live.Address}";

        var result = await harness.RunAsync("put", "logs", "x", "--addr", addresses, "--timeout", "3s").Soon();

        result.Code.ShouldBe(0, result.Error);
    }

    [Fact]
    public async Task ProducerOptions_ClientHasLeftTheFirstAddress_StartAtItsServer()
    {
        await using var down = new FakeServer(isListening: false);
        await using var live = new FakeServer().Serve(static _ => "{}");
        ServerAddress[] servers = [new("127.0.0.1", down.Port), new("127.0.0.1", live.Port)];
        using var harness = new CliHarness();
        var console = new CliConsole(Stream.Null, new ByteOutput(Stream.Null), harness.Error, harness.Facts);
        var context = new CliContext(console, harness.Time, null, harness.Interrupts, _ => harness.Editor!);
        var settings = new CliSettings(new ServerList(servers), default, TimeSpan.FromMinutes(1), Colours: false);
        await using var session = new CommandSession(context, settings);
        await session.Client.ConnectAsync().Soon();

        session.ProducerOptions(TimeSpan.FromMinutes(1)).Servers.ShouldBe([servers[1], servers[0]]);
    }
}
