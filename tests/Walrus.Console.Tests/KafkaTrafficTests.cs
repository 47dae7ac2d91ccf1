using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing.Programs;

namespace Walrus.Console.Tests;

/// <summary>An operator's daily tasks on the traffic of a Kafka application. Confluent.Kafka checks every result.</summary>
[Collection(SceneCollection.Name)]
public sealed class KafkaTrafficTests(Scene scene)
{
    [Fact]
    public async Task Cli_OnKafkaTraffic_ManagesTopicsRecordsAndGroups()
    {
        Skip.IfMissing(Browser.Missing);
        using KafkaShop shop = new(scene.Cluster.BootstrapServers, "by-cli");
        await CliAsync("topics create by-cli -p 3 -r 3 retention.ms=36500d max.message.bytes=2MiB");
        (await FailAsync("topics create by-cli")).ShouldContain(ErrorTexts.TopicExists);
        (await FailAsync("topics configure by-cli cleanup.polcy=delete")).ShouldContain("cleanup.polcy");
        (await shop.ConfigAsync("retention.ms"), await shop.ConfigAsync("max.message.bytes")).ShouldBe(("3153600000000", "2097152"));
        await shop.ProduceOrdersAsync();

        JsonNode first = JsonNode.Parse(await CliAsync("topics describe by-cli --output json"))!["partitions"]![0]!;
        ((long)first["start"]!, (long)first["end"]!, (long)first["bytes"]! > 100).ShouldBe((0, 10, true));
        (await CliAsync("topics describe by-cli")).ShouldMatch(@"max.message.bytes +2097152 +topic[\s\S]*\n2 +0 +10 +\d+ B +\d +1, 2, 3\n");

        (await CliAsync(@"consume by-cli --from @2026-01-31T12:27Z --format %p/%o,%k{int},%V,%v,%d{iso}\n")).ShouldBe(
            "0/9,1027,8,order 27,2026-01-31T12:27:00.000Z\n1/9,1028,8,order 28,2026-01-31T12:28:00.000Z\n"
                + "2/9,1029,-1,,2026-01-31T12:29:00.000Z\n");
        (await CliAsync("consume by-cli -p 1,2 --from -2 -n 3")).ShouldBe("order 25\norder 28\norder 26\n");

        await WalrusCli.RunAsync(
            Encoding.UTF8.GetBytes(await CliAsync("export by-cli --output json")), Words("import - -t copy --format json"));
        shop.Read("copy", KafkaShop.Orders).Select(Show).ShouldBe(shop.Read("by-cli", KafkaShop.Orders).Select(Show));

        await ManageGroupWithCliAsync(shop);

        await WalrusCli.RunAsync("k1=v1\nk2=\n"u8.ToArray(), Words("produce by-cli -p 2 -K = -Z -H a=b"));
        shop.Read("by-cli", KafkaShop.Orders + 2)[^2..].Select(Content).ShouldBe(["6B31 7631 a=62", "6B32 null a=62"]);
        await CliAsync("topics add-partitions by-cli --total 5");
        await Wait.UntilAsync(() => shop.CountPartitions() == 5);
    }

    [Fact]
    public async Task Console_OnKafkaTraffic_ManagesTopicsRecordsGroupsAndUsers()
    {
        Skip.IfMissing(Browser.Missing);
        using KafkaShop shop = new(scene.Cluster.BootstrapServers, "by-console");
        await using Visitor visitor = await scene.VisitAsync("/topics");
        await visitor.ClickAsync("button", "New topic");
        await visitor.SubmitAsync("Create", ("name", "by-console"), ("partitions", "3"));
        await visitor.ClickAsync("button", "Settings");
        await visitor.SubmitAsync("Save", ("retention_bytes", "2 GiB"), ("segment.ms", "12h"), ("partitioner", "murmur2"));
        await visitor.SeesAsync("12 h");
        (await shop.ConfigAsync("retention.bytes"), await shop.ConfigAsync("segment.ms")).ShouldBe(("2147483648", "43200000"));
        await shop.ProduceOrdersAsync();
        await visitor.UntilAsync(@"() => /30 records, [1-9][\d.]* (bytes|KB)/.test(document.body.innerText)");

        await SearchAsync(visitor);

        // The dialog names the partitioner only if the topic's document, which also lists the partitions, has arrived before it opens.
        await visitor.UntilAsync("() => document.querySelector('.controls option[value=\"2\"]') !== null");
        await visitor.ClickAsync("button", "New record");
        await visitor.SeesAsync("partitioner: Murmur2");
        await visitor.SubmitAsync("Send", ("partition", "2"), ("key", "k"), ("tombstone", "on"));
        await visitor.IsNotifiedAsync("Sent: partition 2, offset 10");
        Content(shop.Read("by-console", KafkaShop.Orders + 1)[^1]).ShouldBe("6B null ");

        await ManageGroupInConsoleAsync(shop, visitor);

        await visitor.GoAsync("/topics?name=by-console");
        await visitor.ClickAsync("button", "Add partitions");
        await visitor.SubmitAsync("Add", ("total", "5"));
        await Wait.UntilAsync(() => shop.CountPartitions() == 5);

        await visitor.GoAsync("/users");
        await visitor.ClickAsync("button", "New user");
        await visitor.SubmitAsync("Save", ("name", "clerk"), ("password", "herring"));
        await visitor.SeesAsync("1 user");
        await visitor.ClickAsync("button", "New grant");
        await visitor.SubmitAsync("Add", ("user", "clerk"), ("name", "by-*"));
        await visitor.SeesAsync("topic by-*");
        (await shop.Admin.DescribeUserScramCredentialsAsync(["clerk"])).UserScramCredentialsDescriptions.Single().ScramCredentialInfos
            .Count.ShouldBe(2);
        (await scene.Client.AccessAsync()).Grants.ShouldBe([new GrantDocument("clerk", "read", "topic", "by-", IsPrefix: true)]);
        await visitor.ClickAsync("button", "Delete…");
        await visitor.SubmitAsync("Delete");
        await visitor.SeesAsync("0 grants");
    }

    [Theory]
    [InlineData("murmur2", Confluent.Kafka.Partitioner.Murmur2Random)]
    [InlineData("crc32", Confluent.Kafka.Partitioner.ConsistentRandom)]
    public async Task Partitioner_OfTheTopic_PlacesKeysLikeTheKafkaClient(string name, Confluent.Kafka.Partitioner same)
    {
        Skip.IfMissing(Browser.Missing);
        using KafkaShop shop = new(scene.Cluster.BootstrapServers, name);
        await CliAsync($"topics create {name} -p 7 partitioner={name}");
        string[] keys = [.. Enumerable.Range(1, 24).Select(static length => "Größe 42, überall gleich"[..length])];

        int[] expected = await shop.ProduceKeysAsync(same, keys);

        string produced = await WalrusCli.RunAsync(
            Encoding.UTF8.GetBytes(string.Concat(keys.Select(static key => key + "|v\n"))), Words($"produce {name} -K | --output json"));
        produced.TrimEnd().Split('\n').Select(static line => (int)JsonNode.Parse(line)!["partition"]!).ShouldBe(expected);
        ProducedEntry[] byBroker =
            await Task.WhenAll(keys.Select(key => scene.Client.PutAsync(name, new EntryData("v") { Key = Encoding.UTF8.GetBytes(key) })));
        byBroker.Select(static entry => entry.Partition).ShouldBe(expected);
    }

    private static string Hex(byte[]? bytes) => bytes is null ? "null" : Convert.ToHexString(bytes);

    private static string Content(ConsumeResult<byte[]?, byte[]?> record) => $"{Hex(record.Message.Key)} {Hex(record.Message.Value)} "
        + string.Join(',', record.Message.Headers.Select(static header => $"{header.Key}={Hex(header.GetValueBytes())}"));

    private static string Show(ConsumeResult<byte[]?, byte[]?> record) =>
        $"{record.Partition} {record.Offset} {record.Message.Timestamp.UnixTimestampMs} {Content(record)}";

    private static async Task SearchAsync(Visitor visitor)
    {
        string Minute(int order) => KafkaShop.Opening.AddMinutes(order).ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
        foreach ((string query, string found) in new[]
        {
            ("from=start&contains=order+2", "10 found in 3 partitions"),
            ("from=start&contains=t-19.&in=header", "1 found"),
            ("from=start&contains=t-19.&in=value", "30 read, 0 found"),
            ($"from=t{Minute(10)}&until={Minute(14)}", "5 found"),
            ("from=start&contains=order+2&header=absent", "30 read, 0 found"),
            ("from=start&contains=1029&in=key", "1 found"),
        })
        {
            await visitor.GoAsync($"/messages?topic=by-console&{query}");
            await visitor.SeesAsync(found);
        }

        await visitor.ClickAsync("button.entry", "tombstone");
        await visitor.SeesAsync("1029 (int32)");
    }

    private static async Task ManageGroupInConsoleAsync(KafkaShop shop, Visitor visitor)
    {
        using (IConsumer<byte[]?, byte[]?> member = shop.Join())
        {
            await visitor.GoAsync($"/groups?find={shop.Group}");
            await visitor.ClickAsync("td a", shop.Group);
            await visitor.SeesAsync("till-7");
            await visitor.SeesAsync("0, 1, 2");
            await visitor.ClickAsync("button", "Reset offsets");
            await visitor.SubmitAsync("Preview");
            await visitor.IsNotifiedAsync("has live members");
            member.Close();
        }

        await visitor.SubmitAsync("Preview", ("place", "offset"), ("offset", "7"), ("partition", "1"));
        await visitor.SeesAsync("New offset");
        (await shop.CommittedAsync()).ShouldBe([4, 4, 4]);
        await visitor.SubmitAsync("Reset");
        await visitor.IsNotifiedAsync("were reset");
        (await shop.CommittedAsync()).ShouldBe([4, 7, 4]);
        await visitor.ClickAsync("button", "Delete group");
        await visitor.SubmitAsync("Delete permanently");
        await visitor.SeesAsync("No groups or topics match");
        (await shop.HasGroupAsync()).ShouldBeFalse();
    }

    private async Task ManageGroupWithCliAsync(KafkaShop shop)
    {
        await CliAsync("consume by-cli --group archive -n 1");
        using (IConsumer<byte[]?, byte[]?> member = shop.Join())
        {
            (await CliAsync("groups list"))
                .ShouldMatch(@"\narchive +native +- +- +by-cli +29\n[\s\S]*by-cli-billing +kafka +Stable +1 +by-cli +18\n");
            (await CliAsync($"groups describe {shop.Group}"))
                .ShouldMatch(@"kafka, Stable, assignor range, lag 18[\s\S]*by-cli +2 +4 +10 +6 +till-7");
            (await FailAsync($"groups reset {shop.Group} --to start")).ShouldContain(GroupErrors.NotEmpty);
            (await FailAsync($"groups delete {shop.Group}")).ShouldContain(GroupErrors.NotEmpty);
            member.Close();
        }

        foreach ((string command, long[] offsets) in new (string, long[])[]
        {
            ($"reset {shop.Group} --to end --dry-run", [4, 4, 4]),
            ($"reset {shop.Group} --to @2026-01-31T12:07Z", [3, 2, 2]),
            ($"reset {shop.Group} --to 99 -p 1", [3, 10, 2]),
            ($"seek by-cli {shop.Group} start", [0, 0, 0]),
            ($"delete-offsets {shop.Group} --topic by-cli -p 0", [-1, 0, 0]),
        })
        {
            await CliAsync($"groups {command}");
            (await shop.CommittedAsync()).ShouldBe(offsets, command);
        }

        await CliAsync($"groups delete {shop.Group}");
        (await shop.HasGroupAsync()).ShouldBeFalse();
        (await CliAsync("groups list by-cli")).ShouldBe("archive\n");
        await CliAsync("groups reset archive --to end");
        (await CliAsync("consume by-cli --group archive")).ShouldBeEmpty();
    }

    private string[] Words(string line) => [.. line.Split(' '), "--addr", scene.Cluster.ConnectionString];

    private Task<string> CliAsync(string line) => WalrusCli.RunAsync(Words(line));

    private Task<string> FailAsync(string line) => WalrusCli.FailAsync(Words(line));
}
