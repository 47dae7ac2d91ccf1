using Walrus.Cluster;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

/// <summary>A node of three that stops while a consumer waits on it.</summary>
public sealed class HandOverTests
{
    /// <summary>Only a detector of hangs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>
    /// It waited for the consumer's whole time, while nobody could connect to it. What it handed over before the consumer had its answer
    /// was given back to it, and stood still when it was gone.
    /// </summary>
    [Fact]
    public async Task Stop_WhileAConsumerWaits_TellsTheConsumerWhatThereIs_AndHandsOver()
    {
        await using NodeFixture first = await NodeFixture.StartAsync();
        await using NodeFixture second = await NodeFixture.JoinAsync(first, 2);
        await using NodeFixture third = await NodeFixture.JoinAsync(first, 3);
        using RawConnection client = await second.ConnectAsync();
        string topic = await ClusterTopics.SettleAndFindLedByFirstAsync(first, client);
        using RawConnection consumer = await first.ConnectAsync();
        await consumer.SendAsync($"STATE {topic}", $"TAKE {topic} group 1 {QueueLimits.WaitMax.TotalMilliseconds}");
        _ = await consumer.ReceiveAsync(); // Both came as one, so that the node knows of the consumer when it is told to stop.

        Task<bool> stopping = first.Host.StopAsync();

        (await consumer.ReceiveAsync().WaitAsync(Patience)).ShouldBe("EMPTY");
        (await stopping.WaitAsync(Patience)).ShouldBeTrue();
        // Looked for in the whole cluster, so that the second node has heard of what was handed over.
        _ = await client.AskAsync("STATE unknown");
        (await ClusterTopics.LeaderAsync(client, topic)).ShouldNotBe(1);
        (await client.AskAsync($"PUT {topic} entry")).ShouldBe("OK");
        (await client.AskAsync($"TAKE {topic} group"))!.ShouldContain("entry");
    }

    [Fact]
    public async Task HandOver_BeforeAStop_ExcludesTheNodeFromTheLeadersThatOthersChoose()
    {
        await using NodeFixture first = await NodeFixture.StartAsync();
        await using NodeFixture second = await NodeFixture.JoinAsync(first, 2);
        await Wait.UntilAsync(() => Leaders().SequenceEqual([1, 2]));

        await second.Part.HandOverAsync();

        await Wait.UntilAsync(() => Leaders().SequenceEqual([1]));
        first.Part.View.IsLive(new NodeId(2)).ShouldBeTrue();

        IEnumerable<long> Leaders() => PlacementFacts.From(first.Part.View).Leaders.Select(static leader => leader.Incarnation.Node.Value);
    }
}
