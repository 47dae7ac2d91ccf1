using System.Text.Json;
using Walrus.Broker.Configuration;
using Walrus.Node.Options;

namespace Walrus.Node.Tests.Rollover;

public sealed class RolloverMonitorTests
{
    [Fact]
    public async Task Monitor_SmallSegments_SealsThemAndFetchKeepsItsPlaces()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(
            new NodeOptions
            {
                SegmentEntriesMax = 3,
                IsSegmentEntriesSet = true,
                MonitorInterval = EnvironmentSettings.MonitorIntervalMin,
            });
        using RawConnection client = await node.ConnectAsync();
        await client.AskAllAsync("PUT logs 0", "PUT logs 1", "PUT logs 2");
        await WaitForSegmentAsync(client, 2);
        await client.AskAllAsync("PUT logs 3", "PUT logs 4");

        using JsonDocument state = JsonDocument.Parse((await client.AskAsync("STATE logs"))!);

        state.RootElement.GetProperty("current_segment").GetInt32().ShouldBe(2);
        state.RootElement.GetProperty("last_sealed_entry_offset").GetInt64().ShouldBe(3);
        state.RootElement.GetProperty("sealed_segments").GetRawText().ShouldBe("""{"1":3}""");
        state.RootElement.GetProperty("segment_leaders").GetRawText().ShouldBe("""{"1":1,"2":1}""");
        (await client.AskAllAsync(
            "FETCH logs 1 2", "FETCH logs 1 3", "FETCH logs 2 0", "FETCH logs 2 1", "FETCH logs 2 2", "FETCH logs 3 0"))
            .ShouldBe(["OK 3 2", "EMPTY", "OK 1 3", "OK 2 4", "EMPTY", "ERR unknown segment 3 of topic logs"]);
        (await client.AskAllAsync([.. Enumerable.Repeat("GET logs", 6)])).ShouldBe(["OK 0", "OK 1", "OK 2", "OK 3", "OK 4", "EMPTY"]);
    }

    [Fact]
    public async Task Trim_ToASegment_GivesUpWhatIsBeforeItAndConsumersGoOnThere()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(
            new NodeOptions
            {
                SegmentEntriesMax = 2,
                IsSegmentEntriesSet = true,
                MonitorInterval = EnvironmentSettings.MonitorIntervalMin,
            });
        using RawConnection client = await node.ConnectAsync();
        await client.AskAllAsync("PUT logs 0", "PUT logs 1");
        await WaitForSegmentAsync(client, 2);
        (await client.AskAsync("PUT logs 2")).ShouldBe("OK");
        (await client.AskAsync("TRIM logs 1"))!.ShouldStartWith("OK nothing was freed", Case.Sensitive, "it is no way out of a full disk");
        (await client.AskAsync("TRIM logs 2")).ShouldBe("OK");
        (await client.AskAllAsync("TRIM logs 2", "TRIM logs 1"))
            .ShouldAllBe(answer => answer!.StartsWith("OK nothing was freed"), "what is gone already stays so");
        (await client.AskAllAsync("GET logs", "GET logs", "FETCH logs 1 0", "FETCH logs 2 0"))
            .ShouldBe(["OK 2", "EMPTY", "ERR unknown segment 1 of topic logs", "OK 1 2"]);
        (await client.AskAsync("TAKE logs billing")).ShouldNotBeNull().ShouldEndWith("\n2\n");
    }

    /// <summary>A topic in which nothing was written since its segment began looks the same after any number of restarts.</summary>
    [Fact]
    public async Task Restart_OfAnIdleNode_LeavesTheSegmentsAsTheyWere()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(
            new NodeOptions
            {
                SegmentEntriesMax = 2,
                IsSegmentEntriesSet = true,
                MonitorInterval = EnvironmentSettings.MonitorIntervalMin,
            });
        using (RawConnection client = await node.ConnectAsync())
        {
            await client.AskAllAsync("PUT logs 0", "PUT logs 1", "REGISTER idle 4");
            await WaitForSegmentAsync(client, 2);
        }

        for (int i = 0; i < 3; i++)
        {
            await node.RestartAsync();
            using RawConnection reader = await node.ConnectAsync();
            (await reader.AskAllAsync("FETCH logs 2 0", "FETCH idle 1 0 3")).ShouldBe(["EMPTY", "EMPTY"], "it is led again");
        }

        using RawConnection after = await node.ConnectAsync();
        (await after.AskAllAsync("PUT logs 2", "FETCH logs 2 0", "PUT idle 0", "FETCH idle 1 0"))
            .ShouldBe(["OK", "OK 1 2", "OK", "OK 1 0"]);
        using JsonDocument state = JsonDocument.Parse((await after.AskAsync("STATE logs"))!);
        state.RootElement.GetProperty("current_segment").GetInt32().ShouldBe(2);
        state.RootElement.GetProperty("sealed_segments").GetRawText().ShouldBe("""{"1":2}""");
        using JsonDocument idle = JsonDocument.Parse((await after.AskAsync("STATE idle"))!);
        idle.RootElement.GetProperty("current_segment").GetInt32().ShouldBe(1);
    }

    /// <summary>Asks until the monitor has acted: the protocol has no other signal.</summary>
    private static Task WaitForSegmentAsync(RawConnection client, int segment) => Wait.UntilAsync(async () =>
    {
        using JsonDocument state = JsonDocument.Parse((await client.AskAsync("STATE logs"))!);
        return state.RootElement.GetProperty("current_segment").GetInt32() >= segment;
    });
}
