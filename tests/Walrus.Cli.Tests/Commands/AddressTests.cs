using Walrus.Cli.Terminal;
using Walrus.Cli.Tests.Broker;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Commands;

/// <summary>Addresses that have names, and what the shell of the system completes.</summary>
public sealed class AddressTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task List_WithAConnectionString_HidesItsPassword()
    {
        await RunAsync(null, "addresses", "save", "shop", "walrus://shop:herrings@127.0.0.1:1");

        (await RunAsync(null, "addresses")).ShouldBe((0, "shop walrus://shop:***@127.0.0.1:1\n", ""));
    }

    [Fact]
    public async Task Address_SavedUnderAName_IsUsedByIt()
    {
        await using var broker = new FakeBroker();
        broker.Register("logs");

        (await RunAsync(null, "addresses", "save", "default", broker.Address)).ShouldBe((0, "OK\n", ""));
        (await RunAsync(null, "addresses", "save", "test", "127.0.0.1:1")).ShouldBe((0, "OK\n", ""));

        (await RunAsync(null, "addresses")).ShouldBe((0, $"default {broker.Address}\ntest 127.0.0.1:1\n", ""));
        (await RunAsync(null, "put", "logs", "x")).ShouldBe((0, "OK\n", ""));
        (await RunAsync(null, "put", "logs", "x", "--addr", "test")).Code.ShouldBe(3);
        (await RunAsync("test", "put", "logs", "x")).Code.ShouldBe(3, "WALRUS_ADDR goes before the default");
        (await RunAsync("test", "put", "logs", "x", "--addr", broker.Address)).Code.ShouldBe(0);
        (await RunAsync(null, "addresses", "delete", "test")).Code.ShouldBe(0);
        var deleted = await RunAsync(null, "put", "logs", "x", "--addr", "test");
        deleted.Code.ShouldBe(2);
        deleted.Error.ShouldMention("'test'", "no port");
    }

    [Theory]
    [InlineData("walrus-cli top", "topics")]
    [InlineData("walrus-cli topics de", "describe")]
    [InlineData("walrus-cli put --k", "--key")]
    public async Task Completion_OfWhatIsTyped_NamesWhatMayFollow(string typed, string word) =>
        (await RunAsync(null, "completion", "words", typed)).Out.Split('\n').ShouldContain(word);

    [Fact]
    public async Task Completion_ForAShell_IsAScript() =>
        (await RunAsync(null, "completion", "bash")).Out.ShouldContain("complete -o default -F _walrus_cli walrus-cli");

    private async Task<(int Code, string Out, string Error)> RunAsync(string? fromEnvironment, params string[] arguments)
    {
        using var harness = new CliHarness { Addresses = new SavedAddresses(_directory.File("addresses"), fromEnvironment) };
        var result = await harness.RunAsync(arguments);
        return (result.Code, result.Out, result.Error);
    }
}
