using Walrus.Consensus.Runtime.Tests.Bench;
using Walrus.Storage;

namespace Walrus.Consensus.Runtime.Tests.Cluster;

/// <summary>Compaction, and nodes that need what is compacted.</summary>
public sealed class SnapshotTests
{
    private static readonly ValueName Filler = new("filler");
    private static readonly SnapshotPolicy Often = new() { Entries = 20, RetainedEntries = 5 };

    [Fact]
    public async Task Log_ThatIsLong_IsCompactedAndANodeRestartsFromItsSnapshot()
    {
        await using TestCluster cluster = await StartAsync();
        await PutManyAsync(cluster, 100);
        await cluster.UntilAsync(() => cluster.Nodes.All(node => Base(node) > 20), "compacted logs");
        foreach (ClusterNode node in cluster.Nodes)
        {
            await node.CrashAsync();
            await node.StartAsync(RaftStart.Resume, MemberSet.Empty);
            node.Machine.Restores.ShouldBe(1);
            node.Host!.Status.Loss.ShouldBeNull();
        }

        await cluster.PutAsync("y", 1);
        await cluster.ConvergeAsync();
        await cluster.UntilAsync(() => RaftTopics(cluster[1]).Count() == 2, "one log and one snapshot"); // The next one may be under way.
    }

    [Fact]
    public async Task Node_ThatWasAwayTooLong_GetsASnapshotAndKeepsItOverACrash()
    {
        await using TestCluster cluster = await StartAsync();
        await PutManyAsync(cluster, 10);
        ClusterNode away = cluster.Nodes.First(node => node != cluster.Leader);
        cluster.Network.Cut(away.Id, isCut: true);
        await PutManyAsync(cluster, 100);
        await cluster.UntilAsync(() => cluster.Nodes.All(node => node == away || Base(node) > 20), "compacted logs"); // Whoever leads then.
        cluster.Network.Cut(away.Id, isCut: false);
        await cluster.ConvergeAsync();
        away.Machine.Restores.ShouldBeGreaterThan(0);
        await away.CrashAsync();
        await away.StartAsync(RaftStart.Resume, MemberSet.Empty);
        away.Host!.Status.Loss.ShouldBeNull();
        await PutManyAsync(cluster, 30);
        await cluster.ConvergeAsync();
    }

    [Fact]
    public async Task Node_ThatIsNew_GetsASnapshotAndBecomesAVoter()
    {
        await using TestCluster cluster = await StartAsync();
        await PutManyAsync(cluster, 100);
        await cluster.UntilAsync(() => cluster.Nodes.All(node => Base(node) > 20), "compacted logs");
        ClusterNode four = cluster.Add(4);
        await four.StartAsync(RaftStart.Join, MemberSet.Empty);
        (await cluster.ChangeAsync(MembershipChangeKind.AddLearner, 4)).End.ShouldBe(RaftOutcome.Done);
        (await cluster.ChangeAsync(MembershipChangeKind.Promote, 4)).End.ShouldBe(RaftOutcome.Done);
        await cluster.ConvergeAsync();
        four.Machine.Restores.ShouldBeGreaterThan(0);
        four.Host!.Status.Members.IsVoter(four.Id).ShouldBeTrue();
    }

    [Fact]
    public async Task Node_ThatNoLongerNeedsTheSnapshotThatItWasReceiving_DropsWhatItHasOfIt()
    {
        await using TestCluster cluster = new(3, options => options with { Snapshots = Often });
        ClusterNode node = cluster[1];
        await node.StartAsync(RaftStart.Found, cluster.Founders);
        (NodeId leader, Term term) = (new NodeId(2), new Term(1));
        Snapshot snapshot = new(new LogPosition(new LogIndex(25), term), cluster.Founders, 1_000, 0);
        node.Host!.Receive(new SnapshotChunk(leader, node.Id, term, snapshot, 0, new byte[500])).ShouldBeTrue();
        await cluster.UntilAsync(() => RaftTopics(node).Count() == 2, "a part of a snapshot");

        // The next leader has the entries themselves.
        (leader, term) = (new NodeId(3), new Term(2));
        LogEntry[] entries =
        [
            .. Enumerable.Range(1, 30)
            .Select(index => new LogEntry(new LogIndex(index), term, EntryKind.Command, MapMachine.Put("x", index))),
        ];
        node.Host.Receive(new AppendRequest(leader, node.Id, term, LogPosition.Zero, entries, new LogIndex(30))).ShouldBeTrue();
        await cluster.UntilAsync(() => Base(node) > 0, "a compacted log");
        await cluster.UntilAsync(() => RaftTopics(node).Count() == 2, "the log and the node's own snapshot alone");
    }

    /// <summary>What would make room, the deletion of topics, is in the metadata that it lacks.</summary>
    [Fact]
    public async Task Node_WhoseStoreCanNameNoMoreTopics_InstallsTheSnapshotThatItNeeds()
    {
        await using TestCluster cluster = await StartAsync();
        ClusterNode away = cluster.Nodes.First(node => node != cluster.Leader);
        cluster.Network.Cut(away.Id, isCut: true);
        _ = await FillCatalogAsync(away.Engine);
        await PutManyAsync(cluster, 100);
        await cluster.UntilAsync(() => cluster.Nodes.All(node => node == away || Base(node) > 20), "compacted logs");
        cluster.Network.Cut(away.Id, isCut: false);
        await cluster.UntilAsync(() => away.Machine.Restores > 0 || !away.IsUp, "the snapshot");
        away.IsUp.ShouldBeTrue();
        await cluster.ConvergeAsync();
    }

    /// <summary>
    /// With the first number there is no room for the snapshot's topic, with the second for that, but not for its name in the node's state.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Node_WhoseStoreCanNameNoMoreTopics_GoesOnWithoutASnapshotUntilSomeAreDeleted(int nameFreed)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, options => options with { Snapshots = Often });
        LogEngine engine = cluster[1].Engine;
        TopicName freed = new(new string('f', Math.Max(1, nameFreed)));
        _ = await engine.CreateTopicAsync(freed);
        await engine.SetValueAsync(Filler, new byte[1]);
        TopicName large = await FillCatalogAsync(engine);
        await FillForEssentialsAsync(engine);
        if (nameFreed > 0)
        {
            (await engine.DeleteTopicAsync(freed)).ShouldBeTrue();
        }

        await PutManyAsync(cluster, 70);
        await cluster[1].Host!.SettleAsync();
        cluster[1].IsUp.ShouldBeTrue();
        await cluster.UntilAsync(() => RaftTopics(cluster[1]).Count() == 1, "only the log"); // An attempt may be under way.

        (await engine.DeleteTopicAsync(large)).ShouldBeTrue();
        await PutManyAsync(cluster, 30);
        await cluster.UntilAsync(() => Base(cluster[1]) > 0, "a compacted log");
    }

    /// <summary>Topics, then cursors, which take less, until the store has no room for either. Returns one of the topics.</summary>
    private static async Task<TopicName> FillCatalogAsync(LogEngine engine)
    {
        Topic? last = null;
        try
        {
            for (int number = 0; ; number++)
            {
                last = await engine.CreateTopicAsync(new TopicName($"{new string('t', 200)}{number}"));
            }
        }
        catch (TooManyTopicsException)
        {
            Should.Throw<TooManyTopicsException>(() =>
            {
                for (int number = 0; ; number++)
                {
                    _ = last!.Partitions[0].GetCursor(new CursorName($"{number}"));
                }
            });
        }

        return last!.Name;
    }

    /// <summary>Takes what is left for essential topics, to the last byte.</summary>
    private static async Task FillForEssentialsAsync(LogEngine engine)
    {
        await Should.ThrowAsync<TooManyTopicsException>(async () =>
        {
            for (int number = 0; ; number++)
            {
                _ = await engine.CreateTopicAsync(new TopicName($"{new string('e', 200)}{number}"), Offset.Zero, isEssential: true);
            }
        });
        await Should.ThrowAsync<TooManyValuesException>(async () =>
        {
            for (int bytes = 2; ; bytes++)
            {
                await engine.SetValueAsync(Filler, new byte[bytes]);
            }
        });
    }

    private static Task<TestCluster> StartAsync() => TestCluster.StartAsync(3, options => options with { Snapshots = Often });

    private static async Task PutManyAsync(TestCluster cluster, int count)
    {
        int first = cluster.Acknowledged.Count;
        for (int value = first; value < first + count; value++)
        {
            await cluster.PutAsync("x", value);
        }
    }

    private static IEnumerable<Topic> RaftTopics(ClusterNode node) =>
        node.Engine.Topics.Where(topic => StoreNames.TryParse(topic.Name, out _, out _));

    private static long Base(ClusterNode node) =>
        RaftTopics(node).Where(topic => topic.Name.Value.Contains("log", StringComparison.Ordinal))
            .Max(topic => topic.Partitions[0].Start.Value) - 1;
}
