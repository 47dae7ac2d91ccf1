using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;

namespace Walrus.EndToEnd.Tests.Seeds;

/// <summary>Rollover: ten entries a segment, leadership goes round, what is sealed stays readable from everywhere.</summary>
public sealed class RolloverTests
{
    private const string Topic = "events";
    private const int Entries = 60;
    private const int EntriesMax = 600;
    private const int PerSegment = 10;

    [Fact]
    [Trait("Run", "long")]
    public async Task Topic_OfSixtyEntries_HasSixSealedSegmentsOnAllNodesInTurn_AndReadsBackThroughANonLeader()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { SegmentEntries = PerSegment });
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, Topic);
        SequenceLedger ledger = new(0);
        await using SequenceWriter writer = new(cluster, Topic, ledger, [1]);
        TopicState state = await NotFullAsync(cluster, client, ledger);
        while (ledger.Acknowledged < Entries
            || state.SealedSegments.Count < Entries / PerSegment
            || state.SegmentLeaders.Values.Distinct().Count() < 3)
        {
            // On a machine so busy that nodes lose sight of each other, segments end early, and leadership passes over those that seem to
            // be gone: then it takes some segments more.
            long next = ledger.Acknowledged + 1;
            next.ShouldBeLessThan(EntriesMax, $"leadership did not go round\n{cluster.Logs}");
            await writer.RunAsync(() => ledger.Acknowledged >= next);
            state = await NotFullAsync(cluster, client, ledger);
        }

        state.LastSealedEntryOffset.ShouldBe(state.SealedSegments.Values.Sum());
        state.SegmentLeaders.Values.Distinct().Order().ShouldBe([1, 2, 3]);

        await ShouldGoRoundAsync(client);

        int other = cluster.Running.First(node => node != state.LeaderNode);
        await TopicReading.VerifyAsync(cluster, other, Topic, ledger);
        Dictionary<int, long> read = await CountAsync(cluster, other);
        read.Where(segment => state.SealedSegments.ContainsKey(segment.Key)).ToDictionary()
            .ShouldBe(state.SealedSegments.Where(segment => segment.Value > 0).ToDictionary(), ignoreOrder: true, "each count is exact");
    }

    /// <summary>Balancing follows no rotation, and the nodes take turns in the order of their IDs.</summary>
    private static async Task ShouldGoRoundAsync(WalrusClient client)
    {
        var segments = (await client.DescribeAsync(Topic)).Partitions[0].Segments;
        var steps = segments.Zip(segments.Skip(1)).ToArray();
        steps.ShouldNotContain(step => step.First.LeaderChange == "rotation" && step.Second.LeaderChange == "balance");
        steps.Where(static step => step.Second.LeaderChange == "rotation" && step.Second.Leader == (step.First.Leader % 3) + 1)
            .Select(static step => step.Second.Leader).Distinct().ShouldBe([1, 2, 3], ignoreOrder: true);
    }

    /// <summary>Waits until what has been written is sealed, up to less than a segment.</summary>
    private static async Task<TopicState> NotFullAsync(TestCluster cluster, WalrusClient client, SequenceLedger ledger)
    {
        TopicState? state = null;
        await Wait.UntilAsync(
            async () =>
            {
                state = await client.StateAsync(Topic);
                return state.Partitions[0].EndOffset is { } end
                    && Math.Max(end, ledger.Acknowledged) - state.LastSealedEntryOffset < PerSegment;
            },
            $"{ledger.Acknowledged} entries are sealed, up to less than {PerSegment}",
            () => cluster.Logs);
        return state!;
    }

    /// <summary>How many entries each segment has for a reader at a node.</summary>
    private static async Task<Dictionary<int, long>> CountAsync(TestCluster cluster, int node)
    {
        await using WalrusClient reader = cluster[node].Connect();
        Dictionary<int, long> read = [];
        await Wait.UntilAsync(
            async () =>
            {
                read.Clear();
                await foreach (LogEntry entry in reader.ReadAsync(Topic, ReadFrom.Start))
                {
                    read[entry.Segment] = read.GetValueOrDefault(entry.Segment) + 1;
                }

                return true;
            },
            $"topic {Topic} can be read through node {node}",
            () => cluster.Logs);
        return read;
    }
}
