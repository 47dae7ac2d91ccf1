using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Clustering;
using Walrus.Peers;

namespace Walrus.Node.Tests.Clustering;

/// <summary>
/// A broker moves to another machine: a second node joins the first, which leads everything, and then the first is removed.
/// </summary>
public sealed class RemovedLeaderTests
{
    /// <summary>
    /// It cut the first one's links and needed its vote, so that it never had a leader again; a consumer that waited on the first got an
    /// error.
    /// </summary>
    [Fact]
    public async Task Removal_OfTheLeaderOfTwo_LeavesAClusterOfOne_AndWhoWaitsOnTheRemovedOneIsServed()
    {
        await using NodeFixture first = await NodeFixture.StartAsync();
        await using NodeFixture second = await NodeFixture.StartAsync(new NodeOptions
        {
            NodeId = new NodeId(2),
            Join = new PeerAddress(first.Host.Raft.Address.ToString(), first.Host.Raft.Port),
        });
        ClusterNode remaining = second.Part;
        await Wait.UntilAsync(() => remaining.Group.Status.Members.Voters.Length == 2);
        await Wait.UntilAsync(() => ClusterTopics.LeadsAsync(first, second));
        using RawConnection client = await second.ConnectAsync();
        (await client.AskAsync("REGISTER before")).ShouldBe("OK");

        await Wait.UntilAsync(async () => await client.AskAsync("REMOVE 1") == "OK removed");
        using RawConnection consumer = await first.ConnectAsync();
        await consumer.SendAsync("STATE before", $"TAKE before group 1 {QueueLimits.WaitMax.TotalMilliseconds}");
        _ = await consumer.ReceiveAsync(); // Both came as one, so that the node knows of the consumer when it is told to stop.
        await first.Host.WaitForStopRequestAsync().WaitAsync(Wait.Timeout);
        Task<bool> stopping = first.Host.StopAsync();
        (await client.AskAsync("PUT before entry")).ShouldBe("OK");

        (await consumer.ReceiveAsync())!.ShouldNotStartWith("ERR");
        (await stopping.WaitAsync(Wait.Timeout)).ShouldBeFalse("nobody asked it to stop");
        (await client.AskAsync("REGISTER after")).ShouldBe("OK");
        await Wait.UntilAsync(() => remaining.Group.Status.Members.Count == 1);
        await second.RestartAsync();
        using RawConnection again = await second.ConnectAsync();
        (await again.AskAsync("PUT after entry")).ShouldBe("OK");
    }
}
