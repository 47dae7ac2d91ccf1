using Walrus.Client;

namespace Walrus.Broker.Tests.Tools;

/// <summary>A line fails only for its own fault.</summary>
public sealed class ProduceCommandTests
{
    [Fact]
    public async Task Produce_WithInvalidLines_NamesEachAndStoresTheOthersInOrder()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.CliAsync("topics create orders cleanup.policy=compact max.message.bytes=20000");
        string[] valid = [.. Enumerable.Range(0, 300).Select(static number => $"{number,200}")];
        List<string> lines = [.. valid.Select(static value => $"{value.Trim()}:{value}")];
        lines.Insert(9, "no key");
        lines.Insert(99, $"over the topic limit:{new string('x', 30_000)}");
        lines.Insert(199, $"over the line limit:{new string('x', 3_000_000)}");
        lines.Insert(299, $"k:{new string('x', FrameLimits.BytesDefault - 2)}");

        string output = await bench.CliAsync("produce orders -q -K :", string.Join('\n', lines), code: 1);

        output.ShouldMention("line 10 was rejected", "no key", "line 100 was rejected", "max.message.bytes");
        output.ShouldMention("line 200 is longer", "line 300 does not fit", "rejected: 4 lines", "produced: 300 lines");
        (await ReadAsync(bench)).Select(static data => data.Text).ShouldBe(valid);
    }

    [Theory]
    [InlineData("'a'\n5\n'b'\n", 2)]
    [InlineData("'a'\n[oops,\n'b'\n]\n", 1)]
    public async Task Produce_WithAValueThatDoesNotFitTheSchema_ContinuesUnlessTheJsonIsMalformed(string input, int stored)
    {
        await using Workbench bench = await Workbench.StartAsync();
        bench.Write("order.avsc", "'string'");
        await bench.CliAsync("schemas register orders-value ~/order.avsc");
        await bench.CliAsync("topics create orders");

        (await bench.CliAsync("produce orders --schema orders-value", input, code: 1)).ShouldMention("line 2", $"produced: {stored}");

        (await ReadAsync(bench)).Count.ShouldBe(stored);
    }

    [Fact]
    public async Task Import_WithAnInvalidRecord_StoresExactlyTheEarlierOnes()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.CliAsync("topics create orders max.message.bytes=20000");
        bench.Write("orders.csv", $"name\na\nb\n{new string('x', 30_000)}\nc\n");

        (await bench.CliAsync("import ~/orders.csv -t orders --format csv", code: 1)).ShouldMention("max.message.bytes", "--skip 2");

        (await ReadAsync(bench)).Count.ShouldBe(2);
    }

    private static ValueTask<List<EntryData>> ReadAsync(Workbench bench) =>
        bench.Client.ReadAsync("orders", ReadFrom.Start).Select(static entry => entry.Data).ToListAsync();
}
