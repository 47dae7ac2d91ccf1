using System.Globalization;
using System.Text.Json;
using Walrus.Broker.Node.Clustering;

namespace Walrus.Node.Tests.Clustering;

/// <summary>Who leads what in a cluster of three that has just come together.</summary>
internal static class ClusterTopics
{
    /// <summary>Only a detector of hangs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Waits until nothing moves any more, and makes topics until node 1 leads one.</summary>
    public static async Task<string> SettleAndFindLedByFirstAsync(NodeFixture first, RawConnection client)
    {
        await SettleAsync(first.Part);
        return await LedByFirstAsync(client);
    }

    /// <summary>Who leads a topic's first partition.</summary>
    public static async Task<int> LeaderAsync(RawConnection client, string topic)
    {
        using JsonDocument state = JsonDocument.Parse((await client.AskAsync($"STATE {topic}"))!);
        return state.RootElement.GetProperty("leader_node").GetInt32();
    }

    /// <summary>
    /// Returns whether <paramref name="node"/> is the Raft leader, after transferring leadership to it from <paramref name="other"/>.
    /// </summary>
    public static async Task<bool> LeadsAsync(NodeFixture node, NodeFixture other)
    {
        if (other.Part.Group.Status.IsLeader)
        {
            _ = await other.Part.Group.TransferLeadershipAsync(node.Part.Group.Status.Id, CancellationToken.None);
        }

        return node.Part.Group.Status.IsLeader;
    }

    /// <summary>Past the last entry of a topic's first partition.</summary>
    public static async Task<long> EndAsync(RawConnection client, string topic)
    {
        using JsonDocument state = JsonDocument.Parse((await client.AskAsync($"STATE {topic}"))!);
        return state.RootElement.GetProperty("partitions")[0].GetProperty("end_offset").GetInt64();
    }

    /// <summary>
    /// All three vote and hold everything: from here on the metadata group writes nothing that nobody asked for, so that its leader would
    /// not notice the disk.
    /// </summary>
    private static async Task SettleAsync(ClusterNode node)
    {
        using CancellationTokenSource bound = new(Patience);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(20));
        while (node.Group.Status.Members.Voters.Length < 3
            || node.View.State.Partitions().Any(item => item.Partition.Segments.Any(segment => segment.Replicas.Count < 3)))
        {
            _ = await poll.WaitForNextTickAsync(bound.Token);
        }
    }

    private static async Task<string> LedByFirstAsync(RawConnection client)
    {
        for (int number = 0; number < 100; number++)
        {
            string topic = string.Create(CultureInfo.InvariantCulture, $"topic-{number}");
            (await client.AskAsync($"REGISTER {topic}")).ShouldBe("OK");
            if (await LeaderAsync(client, topic) == 1)
            {
                return topic;
            }
        }

        throw new InvalidOperationException("Node 1 is given no topic.");
    }
}
