using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues.Cursors;

/// <summary>The bounds of cursors and of their owners.</summary>
public sealed class CursorBoundTests
{
    private static readonly PartitionId Logs = Partition(1);
    private static readonly PartitionId Moves = Partition(2);

    [Fact]
    public void Configuration_OfTheTopicOfCursors_IsSafeWhateverTheDefaultsAre()
    {
        CursorTopic.Configuration.IsValid.ShouldBeTrue();
        CursorTopic.Name.IsInternal.ShouldBeTrue();
        TopicSettings settings = CursorTopic.Configuration.OverDefaults(
            TopicSettings.Default with
            {
                Acks = AckPolicy.None,
                SegmentEntriesMax = 1,
                SegmentBytesMax = 1,
                Retention = new RetentionBounds(TimeSpan.FromSeconds(1), 1),
            });
        settings.ShouldBe(new TopicSettings(
            TopicConfiguration.ReplicationFactorDefault,
            AckPolicy.Quorum,
            CursorTopic.CursorSegmentEntriesMax,
            QueueLimits.CursorSegmentBytesMax,
            RetentionBounds.Keep));
    }

    [Fact]
    public void ReadBytes_WhileTooMuchIsHeld_AreOneEntrysOnly()
    {
        ReadAheadBudget budget = new();
        budget.ReadBytes(ActiveCursor.CursorReadAheadBytes).ShouldBe(ActiveCursor.CursorReadAheadBytes);
        budget.Add(ReadAheadShare.CursorReadAheadBytesMax);
        budget.ReadBytes(ActiveCursor.CursorReadAheadBytes).ShouldBe(1);
        budget.Add(-1);
        budget.ReadBytes(ActiveCursor.CursorReadAheadBytes).ShouldBe(ActiveCursor.CursorReadAheadBytes);
    }

    [Fact]
    public void Cursor_BeyondTheBound_IsRefusedAndOthersGoOn() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        CursorTable table = new(isWhole: true);
        for (int i = 0; i < CursorCoordinator.CursorsPerOwnerMax; i++)
        {
            table.Apply(
                SegmentNumber.First,
                new CursorMoved(SegmentNumber.First, new CursorPosition(new CursorKey(Logs, new CursorName($"cursor-{i}")), Offset.Zero)));
        }

        FakeNode node = cluster[1];
        CoordinatorContext parts =
            new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, new CursorLog(NullLogger.Instance, new NodeId(1)));
        using CursorCoordinator ownership =
            new(new OwnedSegment(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender), table, parts);
        (await Ask(ownership, "one-too-many")).Status.ShouldBe(CursorStatus.Refused);
        (await Ask(ownership, "cursor-0")).Status.ShouldBe(CursorStatus.Done);
        parts.Budget.Bytes.ShouldBeGreaterThan(0, "what the refused cursor had read is still there");
    });

    /// <summary>
    /// Cursors that lie idle with what they have read are never come back to. Segments of moves are short: what one owner did not give
    /// back, all that follow would be without.
    /// </summary>
    [Fact]
    public void ReadAhead_WhenTheOwnerChanges_IsGivenBackWhetherACursorIsInUseOrNot() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        FakeNode node = cluster[1];
        CoordinatorContext parts =
            new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, new CursorLog(NullLogger.Instance, new NodeId(1)));
        CursorCoordinator ownership =
            new(new OwnedSegment(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender), new CursorTable(isWhole: true), parts);
        (await Ask(ownership, "idle")).Status.ShouldBe(CursorStatus.Done);
        parts.Budget.Bytes.ShouldBeGreaterThan(0, "two entries are left");
        TaskCompletionSource reading = new();
        node.Reader.Before = () => reading.Task;
        Task<CursorRpcResponse> busy = Ask(ownership, "busy");

        ownership.Dispose();

        parts.Budget.Bytes.ShouldBe(0);
        reading.SetResult();
        (await busy).Status.ShouldBe(CursorStatus.Unavailable);
        parts.Budget.Bytes.ShouldBe(0);
    });

    [Fact]
    public void Calls_OfOneCursor_BeyondTheBound_AreNotTaken() => Run(async cluster =>
    {
        TaskCompletionSource reading = new();
        cluster[1].Reader.Before = () => reading.Task;
        QueuedCursorRequest[] turns =
        [
            .. Enumerable.Range(0, CursorRequestQueue.TurnsMax + 1)
            .Select(_ => new QueuedCursorRequest(new CursorRpcRequest(CursorVerb.Next, new CursorKey(Logs, CursorName.Shared)), default)),
        ];
        turns.ToList().ForEach(turn => cluster[1].Host.Take(turn));
        (await turns[^1].End).Status.ShouldBe(CursorStatus.Unavailable);
        reading.SetResult();
        (await Task.WhenAll(turns[..^1].Select(turn => turn.End))).ShouldAllBe(answer => answer.Status == CursorStatus.Empty);
    });

    [Fact]
    public void Load_OfManyMoves_IsReadAndWrittenInBoundedPieces() => Run(async cluster =>
    {
        SegmentId segment = new(Moves, Segment(1));
        for (int i = 0; i < 10_000; i++)
        {
            CursorMoved moved =
                new(Segment(1), new CursorPosition(new CursorKey(Logs, new CursorName(new string('n', 100) + i)), new Offset(i)));
            cluster.TryCommit(segment, cluster.Append(segment, CursorRecordCodec.Encode(moved))).ShouldBeTrue();
        }

        cluster[2].Reader.EntriesMax = 1000;
        TaskCompletionSource acknowledged = new();
        cluster[2].Appender.Delay = _ => acknowledged.Task;
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
        cluster[2].Reader.BytesMax.ShouldBe(PartitionReader.CursorLoadReadBytes);
        cluster.Entries(new SegmentId(Moves, Segment(2))).Count.ShouldBe(CoordinatorLimits.CursorSnapshotPiecesInFlight);
        acknowledged.SetResult();
        CursorRpcResponse place =
            await cluster[1].Cursors.PositionAsync(Logs, new CursorName(new string('n', 100) + 77), CancellationToken.None);
        place.Position.ShouldBe(new Offset(77));
    });

    [Fact]
    public void Trim_ThatIsNotAnswered_IsProposedAgain() => Run(async cluster =>
    {
        FakeProposer proposer = cluster[2].Proposer;
        proposer.Hangs = true;
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        (await cluster[2].Cursors.PositionAsync(Logs, CursorName.Shared, CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        cluster.TellAll();
        await Task.Delay(CoordinatorLimits.CursorTrimMax, cluster.Time);
        cluster.TellAll();
        proposer.Proposed.Count.ShouldBe(1);
        proposer.Hangs = false;
        await Task.Delay(CoordinatorLimits.CursorLoadPause, cluster.Time);
        cluster.TellAll();
        proposer.Proposed.Count.ShouldBe(2);
        cluster.Scene.Chain(2).First.Number.ShouldBe(Segment(2));
    });

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(() => FakeCluster.WithCursors(2), test);

    private static Task<CursorRpcResponse> Ask(CursorCoordinator ownership, string name)
    {
        QueuedCursorRequest turn = new(new CursorRpcRequest(CursorVerb.Next, new CursorKey(Logs, new CursorName(name))), default);
        ownership.Take(turn);
        return turn.End;
    }
}
