using Walrus.Broker.Configuration;

namespace Walrus.Node.Tests.Clustering;

/// <summary>A removed node that the others are no majority without.</summary>
public sealed class RemovedVoterTests
{
    /// <summary>
    /// The cluster refused it, so that it ended at every start, and the others had no leader until the missing one came back.
    /// </summary>
    [Fact]
    public async Task Restart_OfARemovedNodeWhoseVoteIsNeeded_VotesUntilItIsNotAndThenEnds()
    {
        await using NodeFixture first = await NodeFixture.StartAsync();
        await using NodeFixture second = await NodeFixture.JoinAsync(first, 2);
        await using NodeFixture third = await NodeFixture.JoinAsync(first, 3);
        await Wait.UntilAsync(() => first.Part.Group.Status.Members.Voters.Length == 3);
        using RawConnection client = await first.ConnectAsync();
        await second.Host.DisposeAsync();
        // One of them decides who keeps a vote.
        await Wait.UntilAsync(() => !first.Part.View.IsLive(new NodeId(2)) && !third.Part.View.IsLive(new NodeId(2)));
        (await client.AskAsync("REMOVE 3 force")).ShouldBe("OK draining 0");

        Task restarting = third.RestartAsync();
        await Wait.UntilAsync(async () => await client.AskAsync("""DEFAULTS {"acks":"leader"}""") == "OK");
        await second.RestartAsync().WaitAsync(Wait.Timeout);

        NodeStartException end = await Should.ThrowAsync<NodeStartException>(() => restarting.WaitAsync(Wait.Timeout));
        end.Message.ShouldMention("empty directory", "--node-id"); // The node was evicted. A rejected registration gives other advice.
    }

    /// <summary>
    /// It went on leading, and a removed node that starts again at another address cannot be found by those that are to follow it: its
    /// registration is refused.
    /// </summary>
    [Fact]
    public async Task Removal_OfTheLeaderWhoseVoteIsNeeded_LetsAnotherNodeLead()
    {
        await using NodeFixture first = await NodeFixture.StartAsync();
        await using NodeFixture second = await NodeFixture.JoinAsync(first, 2);
        await using NodeFixture third = await NodeFixture.JoinAsync(first, 3);
        await Wait.UntilAsync(() => first.Part.Group.Status.Members.Voters.Length == 3);
        using RawConnection client = await third.ConnectAsync();
        await second.Host.DisposeAsync();
        // Or the third could do without the first at once.
        await Wait.UntilAsync(async () =>
            await ClusterTopics.LeadsAsync(first, third)
            && !first.Part.View.IsLive(new NodeId(2))
            && !third.Part.View.IsLive(new NodeId(2)));

        (await client.AskAsync("REMOVE 1 force")).ShouldBe("OK draining 0");

        await Wait.UntilAsync(() => third.Part.Group.Status.IsLeader);
    }
}
