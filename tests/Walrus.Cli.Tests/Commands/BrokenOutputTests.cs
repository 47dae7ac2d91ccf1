using Walrus.Cli.Tests.Import;
using Walrus.Client;

namespace Walrus.Cli.Tests.Commands;

/// <summary>Commands that move a consumer's position while their output fails, against an embedded broker.</summary>
public sealed class BrokenOutputTests(ConversionTests.Server server) : IClassFixture<ConversionTests.Server>, IAsyncLifetime
{
    private const int Jobs = 600;

    private readonly string _topic = $"t{Guid.NewGuid():N}";

    private WalrusClient Client { get; } = new(new WalrusClientOptions { Address = server.Broker.Address });

    public async ValueTask InitializeAsync()
    {
        await Client.CreateTopicAsync(_topic);
        await Task.WhenAll(Enumerable.Range(0, Jobs).Select(job => Client.PutAsync(_topic, $"{job}").AsTask()));
    }

    public async ValueTask DisposeAsync() => await Client.DisposeAsync();

    [Theory]
    [InlineData("consume $ --group $", "", false, 0)]
    [InlineData("consume $ --group $ --follow", "", false, 0)]
    [InlineData("consume $ --group $ --count 1", "", true, 1)]
    [InlineData("", "TAKE $ $ 5\n", false, 0)]
    [InlineData("", "TAKE $ $ 5\n", true, 1)]
    public async Task Group_WhoseOutputFails_KeepsEveryRecordAndItsAttempts(string command, string input, bool isDisk, int code)
    {
        await Client.ConfigureGroupAsync(_topic, new Dictionary<string, string?> { ["share.delivery.count.limit"] = "2" });
        for (var run = 0; run < 3; run++)
        {
            await using Stream output = isDisk ? new FullDisk() : new ClosedPipe();
            (await RunAsync(command, output, input)).Code.ShouldBe(code);
        }

        (await RunAsync("consume $ --group $")).Out.ShouldBe(Lines(0, Jobs));
        (await RunAsync("consume $ --group $")).Out.ShouldBeEmpty();
    }

    [Fact]
    public async Task Group_WithACount_LeavesTheRestToTheNextRun()
    {
        (await RunAsync("consume $ --group $ --count 260")).Out.ShouldBe(Lines(0, 260));
        (await RunAsync("", input: "TAKE $ $ 2\n")).Out.ShouldBe(Lines(260, 262));
        (await RunAsync("consume $ --group $ --ack")).Out.ShouldBe(Lines(262, Jobs));
    }

    [Theory]
    [InlineData("get $ --follow", "")]
    [InlineData("", "GET $\nGET $\n")]
    public async Task Get_WhosePipeIsClosed_FailsAndReportsTheOneRecordThatItTook(string command, string input)
    {
        await using var output = new ClosedPipe();

        var result = await RunAsync(command, output, input);

        result.Code.ShouldBe(1);
        result.Error.ShouldMention("shared cursor", Convert.ToBase64String("0"u8));
        (await RunAsync("get $")).Out.ShouldBe("1\n");
    }

    private static string Lines(int from, int to) => string.Concat(Enumerable.Range(from, to - from).Select(static job => $"{job}\n"));

    private async Task<CliResult> RunAsync(string command, Stream? output = null, string input = "")
    {
        using var harness = new CliHarness { Output = output, Text = input.Replace("$", _topic, StringComparison.Ordinal) };
        var words = command.Replace("$", _topic, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return await harness.RunAsync(["--addr", server.Broker.Address, .. words]);
    }
}
