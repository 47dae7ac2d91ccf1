using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues.Cursors;

/// <summary>Cursors from any node, while their owner stays.</summary>
public sealed class SharedCursorTests
{
    private static readonly PartitionId Logs = Partition(1);
    private static readonly PartitionId Moves = Partition(2);

    [Fact]
    public void NextAsync_FromAnyNode_HandsOutEachEntryOnceAndThenIsEmpty() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5);
        foreach (byte expected in (byte[])[1, 2, 3, 4, 5])
        {
            CursorRpcResponse read = await Next(cluster[(expected % 3) + 1]);
            read.Status.ShouldBe(CursorStatus.Done, read.Reason);
            read.Entry!.Value.ToArray().ShouldBe([expected]);
            read.Entry.Offset.ShouldBe(new Offset(expected - 1));
        }

        foreach (FakeNode node in cluster.Nodes)
        {
            (await Next(node)).Status.ShouldBe(CursorStatus.Empty);
        }

        cluster.Put(Logs, 6);
        (await Next(cluster[3])).Entry!.Value.ToArray().ShouldBe([6]);
    });

    [Fact]
    public void NextAsync_Pipelined_AnswersInOrderAndOverlapsItsMoves() => Run(async cluster =>
    {
        cluster.Put(Logs, [.. Enumerable.Range(0, 64).Select(i => (byte)i)]);
        TaskCompletionSource flushed = new();
        cluster[1].Appender.Delay = _ => flushed.Task;
        Task<CursorRpcResponse>[] here = [.. Enumerable.Range(0, 32).Select(_ => Next(cluster[1]))];
        Task<CursorRpcResponse>[] there = [.. Enumerable.Range(0, 32).Select(_ => Next(cluster[2]))];
        await Pause(cluster, TimeSpan.FromMilliseconds(100));
        here.Concat(there).ShouldAllBe(read => !read.IsCompleted, "nothing is answered before its move is acknowledged");
        MovesIn(cluster).Last().To.Position.ShouldBe(new Offset(64), "all moves are under way");
        flushed.SetResult();
        CursorRpcResponse[] reads = await Task.WhenAll(here.Concat(there));
        reads.Select(read => (int)read.Entry!.Value.Span[0]).ShouldBe(Enumerable.Range(0, 64));
    });

    [Fact]
    public void NextAsync_OfDifferentCursors_MovesEachAlone() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        foreach (string name in (string[])["shared", "a", "b"])
        {
            CursorRpcResponse read = await cluster[2].Cursors.NextAsync(Logs, new CursorName(name), CancellationToken.None);
            read.Entry!.Value.ToArray().ShouldBe([1]);
        }
    });

    [Fact]
    public void NextAsync_OfTrimmedEntries_GoesOnAtTheStart() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        cluster.GiveUpFirst(Logs, 4, 5);
        CursorRpcResponse read = await Next(cluster[2]);
        read.Entry!.Value.ToArray().ShouldBe([4]);
        MovesIn(cluster).Last().To.Position.ShouldBe(new Offset(4));
    });

    /// <summary>The segment is noted before the trim moves the cursor, so neither its owners nor a backup find it behind a cut.</summary>
    [Fact]
    public void NextAsync_AfterATrimMovedTheCursorIntoANewerSegment_NeverGoesBack() =>
        FakeCluster.Run(() => FakeCluster.WithCursors(3), async cluster =>
        {
            cluster.Put(Logs, 1, 2);
            (await Next(cluster[2])).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([1]);
            cluster.Roll(Logs, 1);
            cluster.Put(Logs, 3, 4, 5);
            cluster.Scene.Does(new AdvanceStarts([new PartitionStart(Logs, new Offset(3))]));
            cluster.Roll(Moves, 2);
            cluster.TellAll();

            (await Next(cluster[2])).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([4]);

            cluster.All(Moves).Select(bytes => CursorRecordCodec.Decode(bytes)).OfType<CursorPlaced>().ShouldBeEmpty();
            OffsetSnapshotReader survey = new(new CoordinatorStateReader(cluster[3].Reader, cluster[3].View), cluster[3].View);
            (await survey.ReadAsync(0, CancellationToken.None)).Cursors.ShouldHaveSingleItem().Position.ShouldBe(new Offset(4));
            cluster.Roll(Moves, 3);
            cluster.TellAll();
            (await Next(cluster[2])).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([5]);
        });

    /// <summary>
    /// A topic with one replica goes on where its lost disk left it. What came then was handed out to nobody until there was as much of it
    /// as had been lost: up to a segment.
    /// </summary>
    [Fact]
    public void NextAsync_AfterEntriesWereLostThatHadBeenHandedOut_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4);
        for (byte expected = 1; expected <= 4; expected++)
        {
            (await Next(cluster[2])).Entry!.Value.ToArray().ShouldBe([expected]);
        }

        cluster.Lose(Logs, 3);
        cluster.Put(Logs, 5);

        (await Next(cluster[2])).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([5]);
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        (await Next(cluster[3])).Status.ShouldBe(CursorStatus.Empty);
        cluster.Put(Logs, 6);
        (await Next(cluster[3])).Entry!.Value.ToArray().ShouldBe([6]);
    });

    /// <summary>
    /// Nobody asked before there was more again than had been lost: those that took the place of lost ones were handed out to nobody, ever.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void NextAsync_AfterMoreCameThanWasLost_HandsOutAllOfIt(bool isOwnerNew) => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4);
        for (byte expected = 1; expected <= 4; expected++)
        {
            (await Next(cluster[2])).Entry!.Value.ToArray().ShouldBe([expected]);
        }

        cluster.Lose(Logs, 3);
        cluster.Put(Logs, 5, 6, 7, 8, 9);
        if (isOwnerNew)
        {
            cluster.Roll(Moves, 2);
            cluster.TellAll();
        }

        for (byte expected = 5; expected <= 9; expected++)
        {
            (await Next(cluster[2])).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([expected]);
        }

        (await Next(cluster[2])).Status.ShouldBe(CursorStatus.Empty);
    });

    [Fact]
    public void NextAsync_OfEntriesThatAreLostWhileTheyAreRead_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        cluster[1].Reader.AfterOf = _ =>
        {
            if (cluster.Scene.Chain(1).Last.Number == Segment(1))
            {
                cluster.Lose(Logs, 2);
                cluster.Put(Logs, 4, 5, 6);
            }

            return Task.CompletedTask;
        };

        foreach (byte expected in (byte[])[1, 4, 5, 6])
        {
            (await Next(cluster[2])).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([expected]);
        }
    });

    [Fact]
    public void NextAsync_OfAReadThatBeganBefore_IsNotEmptyForWhoCameLater() => Run(async cluster =>
    {
        TaskCompletionSource<bool> reading = new();
        bool isFirst = true;
        cluster[1].Reader.Before = () =>
        {
            Task pause = isFirst ? reading.Task : Task.CompletedTask;
            isFirst = false;
            return pause;
        };
        Task<CursorRpcResponse> early = Next(cluster[1]);
        cluster.Put(Logs, 1);
        Task<CursorRpcResponse> late = Next(cluster[1]);
        cluster[1].Reader.EmptyOnce = true;
        reading.SetResult(true);
        (await early).Status.ShouldBe(CursorStatus.Empty);
        (await late).Status.ShouldBe(CursorStatus.Done);
    });

    [Fact]
    public void NextAsync_WhenEntriesCannotBeRead_WaitsAndThenSaysWhy() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        cluster[1].Reader.Fails = partition => partition == Logs;
        CursorRpcResponse read = await Next(cluster[2]);
        read.Status.ShouldBe(CursorStatus.Unavailable);
        read.Reason.ShouldNotBeNull().ShouldContain("the fake does not read now");
        cluster[1].Reader.Fails = _ => false;
        (await Next(cluster[2])).Entry!.Value.ToArray().ShouldBe([1]);
    });

    [Fact]
    public void NextAsync_WhileMovesAreRefused_WaitsAndLosesNothing() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        bool isBusy = true;
        cluster[1].Appender.Refuse = _ => isBusy ? new AppendOutcome(AppendStatus.Busy) : null;
        Task<CursorRpcResponse> waiting = Next(cluster[2]);
        await Pause(cluster, TimeSpan.FromSeconds(1));
        waiting.IsCompleted.ShouldBeFalse();
        isBusy = false;
        (await waiting).Entry!.Value.ToArray().ShouldBe([1]);
    });

    [Fact]
    public void NextAsync_WhoseAnswerIsLost_IsUnknownAndTheEntryIsHandedOutToNobodyElse() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        cluster[2].Calls.Fault = _ => LinkFault.LostAfter;
        CursorRpcResponse read = await Next(cluster[2]);
        read.Status.ShouldBe(CursorStatus.Unknown);
        read.Reason.ShouldMention("no response", "node 1");
        (await Next(cluster[3])).Entry!.Value.ToArray().ShouldBe([2]);
    });

    [Fact]
    public void NextAsync_WhoseMoveIsNotAcknowledgedInTime_IsUnknown() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        cluster[1].Appender.Delay = _ => new TaskCompletionSource().Task;
        CursorRpcResponse read = await Next(cluster[1]);
        read.Status.ShouldBe(CursorStatus.Unknown);
        read.Reason.ShouldMention("not finish");
    });

    [Fact]
    public void NextAsync_Cancelled_StopsTheWait() => Run(async cluster =>
    {
        cluster[1].Reader.Fails = partition => partition == Logs;
        using CancellationTokenSource cancellation = new();
        Task<CursorRpcResponse> waiting = cluster[2].Cursors.NextAsync(Logs, CursorName.Shared, cancellation.Token).AsTask();
        await Pause(cluster, TimeSpan.FromMilliseconds(50));
        await cancellation.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => waiting);
        cluster[1].Reader.Fails = _ => false;
        cluster.Put(Logs, 1);
        await Pause(cluster, TimeSpan.FromSeconds(1));
        (await Next(cluster[2])).Entry!.Value.ToArray().ShouldBe([1], "nobody got it in the meantime");
    });

    [Fact]
    public void NextAsync_OfADeletedTopic_IsGone() => Run(async cluster =>
    {
        cluster.Scene.Does(new DeleteTopic(new TopicId(1)));
        cluster[1].Learn(cluster.Scene.State);
        (await Next(cluster[1])).Status.ShouldBe(CursorStatus.TopicGone);
        (await Next(cluster[2])).Status.ShouldBe(CursorStatus.TopicGone, "the owner knows");
    });

    [Fact]
    public void NextAsync_BeforeThereIsATopicOfCursors_WaitsForIt() => FakeCluster.Run(
        () =>
        {
            FakeCluster cluster = new(1);
            cluster.Create("logs", 1);
            return cluster;
        },
        async cluster =>
        {
            cluster.Put(Logs, 1);
            Task<CursorRpcResponse> waiting = Next(cluster[1]);
            await Pause(cluster, TimeSpan.FromSeconds(1));
            cluster.Create(CursorTopic.Name.Value, 1);
            (await waiting).Status.ShouldBe(CursorStatus.Done);
        });

    [Fact]
    public void CommitAsync_OfAPlace_PutsTheCursorThere() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4);
        CursorName group = new("group");
        (await cluster[2].Cursors.PositionAsync(Logs, group, CancellationToken.None)).ShouldBe(new CursorRpcResponse(CursorStatus.Done));
        (await cluster[2].Cursors.CommitAsync(Logs, group, new Offset(3), CancellationToken.None))
            .ShouldBe(new CursorRpcResponse(CursorStatus.Done, new Offset(3)));
        (await cluster[3].Cursors.NextAsync(Logs, group, CancellationToken.None)).Entry!.Value.ToArray().ShouldBe([4]);
        (await cluster[1].Cursors.CommitAsync(Logs, group, new Offset(1), CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        (await cluster[3].Cursors.NextAsync(Logs, group, CancellationToken.None)).Entry!.Value.ToArray().ShouldBe([2]);
        (await cluster[3].Cursors.PositionAsync(Logs, group, CancellationToken.None)).Position.ShouldBe(new Offset(2));
        (await cluster[1].Cursors.CommitAsync(Logs, group, new Offset(4), CancellationToken.None)).Status
            .ShouldBe(CursorStatus.Done, "the end itself");
    });

    [Theory]
    [InlineData(5)]
    [InlineData(long.MaxValue)]
    public void CommitAsync_BeyondTheEnd_IsRefusedAndMovesNothing(long position) => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4);
        CursorRpcResponse place =
            await cluster[2].Cursors.CommitAsync(Logs, CursorName.Shared, new Offset(position), CancellationToken.None);
        place.Status.ShouldBe(CursorStatus.Refused);
        place.Reason.ShouldMention($"offset {position}", "committed end");
        (await Next(cluster[1])).Entry!.Value.ToArray().ShouldBe([1]);
    });

    [Fact]
    public void CommitAsync_BelowTheStart_GoesToTheStart() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        cluster.GiveUpFirst(Logs, 4);
        (await cluster[2].Cursors.CommitAsync(Logs, CursorName.Shared, new Offset(1), CancellationToken.None))
            .Position.ShouldBe(new Offset(3));
    });

    [Fact]
    public void NextAsync_AfterAnIdleTime_ReadsAgainAndGoesOn() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        _ = await Next(cluster[1]);
        int reads = cluster[1].Reader.Reads;
        for (int i = 0; i < 3; i++)
        {
            await Pause(cluster, CoordinatorLimits.IdleMax);
            cluster[1].Host.Reconcile(cluster.Scene.State);
        }

        (await Next(cluster[1])).Entry!.Value.ToArray().ShouldBe([2]);
        cluster[1].Reader.Reads.ShouldBe(reads + 1);
    });

    /// <summary>
    /// Reads wait for seconds until somebody can say what a partition holds, and calls for its cursor for seconds after that: GET ended as
    /// unavailable while other partitions had entries.
    /// </summary>
    [Fact]
    public void NextOfAnyAsync_WhileAPartitionCannotBeRead_HandsOutWhatOthersHave() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1, 1);
        TopicMetadata wide = cluster.Scene.State.FindTopic(new TopicId(3))!;
        FakeReader reader = cluster[1].Reader;
        reader.BeforeOf = partition => reader.Fails(partition) ? Task.Delay(ClusterTimeouts.ReadWaitMax, cluster.Time) : Task.CompletedTask;
        reader.Fails = partition => partition == wide.PartitionId(0);
        cluster.Put(wide.PartitionId(0), 1);
        cluster.Put(wide.PartitionId(2), 2);

        long began = cluster.Time.GetTimestamp();
        (await Any()).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([2]);
        cluster.Time.GetElapsedTime(began).ShouldBeLessThan(2 * TopicReads.PartitionReadPatience);

        began = cluster.Time.GetTimestamp();
        CursorRpcResponse none = await Any();
        none.Status.ShouldBe(CursorStatus.Unavailable, "there may be entries");
        none.Reason.ShouldNotBeNull();
        cluster.Time.GetElapsedTime(began)
            .ShouldBeInRange(ClusterTimeouts.RouteWaitMax, ClusterTimeouts.RouteWaitMax + TimeSpan.FromSeconds(1));

        Task<CursorRpcResponse> waiting = Any();
        await Pause(cluster, TimeSpan.FromSeconds(1));
        reader.Fails = _ => false;
        (await waiting).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([1]);
        (await Any()).Status.ShouldBe(CursorStatus.Empty);

        Task<CursorRpcResponse> Any() => cluster[2].Cursors.NextOfAnyAsync(wide, 0, CursorName.Shared).AsTask();
    });

    /// <summary>
    /// What each has is known only after the time for which one of several is waited for. The first call leaves a read of the second
    /// partition behind, so that they are never late together.
    /// </summary>
    [Fact]
    public void NextOfAnyAsync_WhilePartitionsAnswerSlowly_HandsOutWhatTheyHaveAndThenIsEmpty() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1);
        TopicMetadata wide = cluster.Scene.State.FindTopic(new TopicId(3))!;
        cluster[1].Reader.BeforeOf = _ => Task.Delay(TopicReads.PartitionReadPatience + TimeSpan.FromMilliseconds(50), cluster.Time);
        cluster.Put(wide.PartitionId(0), 1);

        (await cluster[2].Cursors.NextOfAnyAsync(wide, 0, CursorName.Shared)).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([1]);
        (await cluster[2].Cursors.NextOfAnyAsync(wide, 0, CursorName.Shared)).Status.ShouldBe(CursorStatus.Empty);
    });

    /// <summary>It was waited for until its read gave up, seconds later, because it had answered late before.</summary>
    [Fact]
    public void NextOfAnyAsync_WhenASlowPartitionAnswersNoMore_HandsOutWhatOthersHave() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1);
        TopicMetadata wide = cluster.Scene.State.FindTopic(new TopicId(3))!;
        FakeReader reader = cluster[1].Reader;
        reader.BeforeOf = partition => partition == wide.PartitionId(0)
            ? Task.Delay(TopicReads.PartitionReadPatience + TimeSpan.FromMilliseconds(50), cluster.Time)
            : Task.CompletedTask;
        (await Any()).Status.ShouldBe(CursorStatus.Empty);
        reader.BeforeOf = partition =>
            partition == wide.PartitionId(0) ? Task.Delay(ClusterTimeouts.ReadWaitMax, cluster.Time) : Task.CompletedTask;
        cluster.Put(wide.PartitionId(1), 1);
        long began = cluster.Time.GetTimestamp();

        (await Any()).Entry.ShouldNotBeNull().Value.ToArray().ShouldBe([1]);

        cluster.Time.GetElapsedTime(began)
            .ShouldBeInRange(TopicReads.PartitionReadPatience, TopicReads.SlowPartitionReadPatience + TopicReads.PartitionReadPatience);

        Task<CursorRpcResponse> Any() => cluster[2].Cursors.NextOfAnyAsync(wide, 0, CursorName.Shared).AsTask();
    });

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(() => FakeCluster.WithCursors(3), test);

    private static Task<CursorRpcResponse> Next(FakeNode node) =>
        node.Cursors.NextAsync(Logs, CursorName.Shared, CancellationToken.None).AsTask();

    private static Task Pause(FakeCluster cluster, TimeSpan time) => Task.Delay(time, cluster.Time);

    private static IEnumerable<CursorMoved> MovesIn(FakeCluster cluster) =>
        cluster.All(Moves).Select(bytes => CursorRecordCodec.Decode(bytes)).OfType<CursorMoved>();
}
