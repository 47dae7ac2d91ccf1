using System.Text.Json;
using Walrus.Broker.Configuration;
using Walrus.Storage;

namespace Walrus.Node.Tests.Wire;

/// <summary>Every command and every answer of docs/protocol.md over a real socket.</summary>
public sealed class CommandTests
{
    [Theory]
    [InlineData("x")]
    [InlineData("")]
    [InlineData(" two  blanks ")]
    [InlineData("line\nend\r\n")]
    [InlineData("\0")]
    public async Task Put_Payload_ComesBackByteForByte(string payload)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();

        (await client.AskAsync($"PUT logs {payload}")).ShouldBe("OK");
        (await client.AskAsync("FETCH logs 1 0")).ShouldBe($"OK 1 {payload}");
        (await client.AskAsync("GET logs")).ShouldBe($"OK {payload}");
        (await client.AskAsync("GET logs")).ShouldBe("EMPTY");
        (await client.AskAsync("FETCH logs 1 1")).ShouldBe("EMPTY");
    }

    [Fact]
    public async Task Put_EntryThatNoJournalFileHolds_IsRefusedAndTheConnectionGoesOn()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { JournalFileBytes = LogOptions.JournalFileBytesMin });
        using RawConnection client = await node.ConnectAsync();

        (await client.AskAsync($"PUT logs {new string('x', 100_000)}"))!.ShouldStartWith("ERR ");
        (await client.AskAsync("PUT logs small")).ShouldBe("OK");
        (await client.AskAsync("GET logs")).ShouldBe("OK small");
    }

    [Theory]
    [InlineData("a/b")]
    [InlineData("user:42")]
    [InlineData("тема")]
    [InlineData("__x\\\"😀")]
    [InlineData("..")]
    public async Task Names_OfAnyWord_ServeTopicsAndGroupsBeforeAndAfterARestart(string name)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using (RawConnection client = await node.ConnectAsync())
        {
            (await client.AskAsync($"REGISTER {name}\n")).ShouldBe("OK");
            (await client.AskAsync($"PUT {name} 1")).ShouldBe("OK");
            (await client.AskAsync($"PUT {name} 2")).ShouldBe("OK");
            (await client.AskAsync($"GET {name}\n")).ShouldBe("OK 1");
            (await client.AskAsync($"TAKE {name} {name}"))!.ShouldStartWith("OK ");
        }

        await node.RestartAsync();
        using RawConnection again = await node.ConnectAsync();
        using JsonDocument topics = JsonDocument.Parse((await again.AskAsync("TOPICS"))!);
        topics.RootElement.GetProperty("topics").EnumerateArray()
            .Select(topic => topic.GetProperty("name").GetString()).ShouldContain(name);
        using JsonDocument groups = JsonDocument.Parse((await again.AskAsync($"GROUPS {name}"))!);
        groups.RootElement.GetProperty("groups").EnumerateArray().Select(group => group.GetString()).ShouldBe([name]);
        (await again.AskAsync($"GET {name}")).ShouldBe("OK 2");
        (await again.AskAsync($"DELETE {name}")).ShouldBe("OK");
    }

    [Fact]
    public async Task Pipeline_MixedCommands_AreAnsweredInOrderAndTakeEffectInOrder()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        List<string> requests = [];
        List<string?> expected = [];
        for (int i = 0; i < 300; i++)
        {
            requests.AddRange(["GET logs", $"PUT logs {i}", $"FETCH logs 1 {i}", "BAD", "GET logs", "GET logs"]);
            expected.AddRange(["EMPTY", "OK", $"OK {i + 1} {i}", "ERR unknown command", $"OK {i}", "EMPTY"]);
        }

        (await client.AskAllAsync([.. requests])).ShouldBe(expected);
    }

    [Fact]
    public async Task Pipeline_RegisterThenPut_TakesEffectInOrder()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();

        List<string?> answers = await client.AskAllAsync("PUT t 0", "REGISTER t", "PUT t 1", "TOPICS", "GET t");

        answers.ShouldBe(
            ["ERR unknown topic t", "OK", "OK", """{"topics":[{"name":"logs","partitions":1},{"name":"t","partitions":1}]}""", "OK 1"]);
    }

    [Fact]
    public async Task Pipeline_DeepPutsAndGets_KeepOrder()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        string[] puts = [.. Enumerable.Range(0, 5_000).Select(i => $"PUT logs {i}")];
        string[] gets = [.. Enumerable.Repeat("GET logs", 5_001)];

        (await client.AskAllAsync(puts)).ShouldAllBe(answer => answer == "OK");
        (await client.AskAllAsync(gets)).ShouldBe([.. Enumerable.Range(0, 5_000).Select(i => $"OK {i}"), "EMPTY"]);
    }

    [Fact]
    public async Task Get_ManyConnectionsAtOnce_GiveEachEntryOutOnce()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using (RawConnection producer = await node.ConnectAsync())
        {
            await producer.AskAllAsync([.. Enumerable.Range(0, 1_000).Select(i => $"PUT logs {i}")]);
        }

        List<string?>[] received = await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            using RawConnection consumer = await node.ConnectAsync();
            return await consumer.AskAllAsync([.. Enumerable.Repeat("GET logs", 200)]);
        }));

        received.SelectMany(answers => answers).Where(answer => answer != "EMPTY").Order()
            .ShouldBe(Enumerable.Range(0, 1_000).Select(i => (string?)$"OK {i}").Order());
    }

    [Fact]
    public async Task Partitions_PutsAreSpreadAndGetsDrainThemAll()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("REGISTER wide 3")).ShouldBe("OK");
        await client.AskAllAsync([.. Enumerable.Range(0, 9).Select(i => $"PUT wide {i}")]);

        for (int partition = 0; partition < 3; partition++)
        {
            (await client.AskAsync($"FETCH wide 1 2 {partition}")).ShouldBe($"OK 3 {6 + partition}");
            (await client.AskAsync($"FETCH wide 1 3 {partition}")).ShouldBe("EMPTY");
        }

        List<string?> drained = await client.AskAllAsync([.. Enumerable.Repeat("GET wide", 10)]);
        drained[..9].Order().ShouldBe(Enumerable.Range(0, 9).Select(i => (string?)$"OK {i}"));
        drained[9].ShouldBe("EMPTY");
    }

    [Fact]
    public async Task State_OfAFreshTopic_HasTheFiveFields()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { NodeId = new NodeId(7) });
        using RawConnection client = await node.ConnectAsync();

        string state = (await client.AskAsync("STATE logs"))!;

        state.ShouldStartWith(
            """{"current_segment":1,"leader_node":7,"last_sealed_entry_offset":0,"sealed_segments":{},"segment_leaders":{"1":7},"partitions":[""");
    }

    [Fact]
    public async Task Describe_OfAnOpenSegment_TellsItsEntries()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("PUT logs entry")).ShouldBe("OK");

        (await client.AskAsync("DESCRIBE logs"))!.ShouldContain("""status":"open","base":0,"count":1,""");
    }

    [Fact]
    public async Task Metrics_OfASingleNode_TellOneTruth()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(
            new NodeOptions { NodeId = new NodeId(7), RaftAdvertisedHost = "node7" });
        using RawConnection client = await node.ConnectAsync();

        using JsonDocument metrics = JsonDocument.Parse((await client.AskAsync("METRICS"))!);

        JsonElement root = metrics.RootElement;
        root.GetProperty("id").GetInt64().ShouldBe(7);
        root.GetProperty("state").GetString().ShouldBe("Leader");
        root.GetProperty("current_leader").GetInt64().ShouldBe(7);
        root.GetProperty("current_term").GetInt64().ShouldBe(1);
        long last = root.GetProperty("last_log_index").GetInt64();
        root.GetProperty("last_applied").GetProperty("index").GetInt64().ShouldBe(last);
        JsonElement membership = root.GetProperty("membership_config").GetProperty("membership");
        membership.GetProperty("configs").GetRawText().ShouldBe("[[7]]");
        membership.GetProperty("nodes").GetProperty("7").GetProperty("raft_addr").GetString().ShouldBe($"node7:{node.Host.Raft.Port}");
        root.GetProperty("replication").GetProperty("7").GetProperty("index").GetInt64().ShouldBe(last);

        await client.AskAsync("REGISTER another");
        using JsonDocument later = JsonDocument.Parse((await client.AskAsync("METRICS"))!);
        later.RootElement.GetProperty("last_log_index").GetInt64().ShouldBe(last + 1);
    }
}
