using Walrus.Consensus.Runtime.Tests.Bench;
using static Walrus.Consensus.Runtime.Tests.Bench.SoloHost;

namespace Walrus.Consensus.Runtime.Tests.Loop;

public sealed class ProposalTests
{
    [Fact]
    public async Task Propose_OnALeader_IsAppliedWithTheMachinesAnswer()
    {
        await using SoloHost solo = await StartLeaderAsync();
        (await solo.Host.ProposeAsync(MapMachine.Put("x", 5)).Soon()).Answer.ShouldBe(0L);
        RaftResult answer = await solo.Host.ProposeAsync(MapMachine.CompareAndSet("x", 5, 6)).Soon();
        answer.End.ShouldBe(RaftOutcome.Done);
        answer.Answer.ShouldBe(true);
        answer.Position.Term.ShouldBe(solo.Host.Status.Term);
        solo.Machine["x"].ShouldBe(6);
    }

    [Fact]
    public async Task Propose_ManyWhileOneFlushIsUnderWay_ShareTheNext()
    {
        await using SoloHost solo = await StartLeaderAsync();
        TaskCompletionSource hold = new();
        solo.Store.Hold = hold;
        Task<RaftResult> first = solo.Host.ProposeAsync(MapMachine.Put("x", 0)).AsTask();
        await solo.Store.Held.Task.Soon();
        int before = solo.Store.Persisted.Count;
        Task<RaftResult>[] rest =
            [.. Enumerable.Range(1, 100).Select(value => solo.Host.ProposeAsync(MapMachine.Put("x", value)).AsTask())];
        solo.Store.Hold = null;
        hold.SetResult();
        await first.Soon();
        await Task.WhenAll(rest).Soon();
        solo.Store.Persisted.Skip(before).Count(write => write.Entries > 0).ShouldBe(2);
        solo.Machine.History.Count.ShouldBe(101);
    }

    [Fact]
    public async Task Propose_OnAFollower_NamesTheLeader()
    {
        await using SoloHost solo = await StartAsync(3);
        (await solo.Host.ProposeAsync(new byte[1]).Soon()).ShouldBe(new RaftResult(RaftOutcome.NotLeader, LogPosition.Zero, NodeId.None));
        solo.Host.Receive(new Heartbeat(Node(2), Node(1), new Term(1), LogIndex.Zero, 0)).ShouldBeTrue();
        await solo.UntilAsync(() => solo.Host.Status.Leader == Node(2), "following");
        RaftResult answer = await solo.Host.ProposeAsync(new byte[1]).Soon();
        (answer.End, answer.Leader).ShouldBe((RaftOutcome.NotLeader, Node(2)));
    }

    [Fact]
    public async Task Propose_TooLargeForTheCoreOrTheStore_IsRefused()
    {
        await using SoloHost solo = await StartLeaderAsync();
        (await solo.Host.ProposeAsync(new byte[RaftLimits.ProposalBytesMax + 1]).Soon()).End.ShouldBe(RaftOutcome.TooLarge);
        await using SoloHost tight = await LeaderWithSmallEntriesAsync();
        (await tight.Host.ProposeAsync(new byte[101]).Soon()).End.ShouldBe(RaftOutcome.TooLarge);
        (await tight.Host.ProposeAsync(MapMachine.Put("x", 1)).Soon()).End.ShouldBe(RaftOutcome.Done);
    }

    [Fact]
    public async Task Propose_WithoutAMajority_IsBusyBeyondTheBoundAndUnknownAfterTheLeaderSteppedDown()
    {
        await using SoloHost solo =
            await StartAsync(3, (_, options) => options with { Raft = options.Raft with { UncommittedBytes = 100 } });
        await ElectAsync(solo);
        Task<RaftResult> waiting = solo.Host.ProposeAsync(MapMachine.Put("x", 1)).AsTask();
        (await solo.Host.ProposeAsync(new byte[200]).Soon()).End.ShouldBe(RaftOutcome.Busy);
        waiting.IsCompleted.ShouldBeFalse();
        await solo.UntilAsync(() => waiting.IsCompleted, "the end of a proposal that nobody acknowledges");
        (await waiting).End.ShouldBe(RaftOutcome.Unknown);
    }

    [Fact]
    public async Task Propose_MoreEmptyCommandsThanMayWait_AreBusy()
    {
        await using SoloHost solo = await StartAsync(3);
        await ElectAsync(solo);
        List<Task<RaftResult>> proposals = [];
        for (int i = 0; i <= PendingRequests.ProposalsPendingMax; i++)
        {
            proposals.Add(solo.Host.ProposeAsync(ReadOnlyMemory<byte>.Empty).AsTask());
        }

        (await proposals[^1].Soon()).End.ShouldBe(RaftOutcome.Busy);
        proposals[0].IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task Propose_ReplacedByAnotherLeadersEntry_IsLostForSure()
    {
        await using SoloHost solo = await StartAsync(3);
        await ElectAsync(solo);
        Task<RaftResult> waiting = solo.Host.ProposeAsync(MapMachine.Put("x", 1)).AsTask();
        await solo.Host.SettleAsync();
        Term term = new(solo.Host.Status.Term.Value + 1);
        LogEntry[] others =
        [
            new LogEntry(
                new LogIndex(1), term, EntryKind.Membership, MembershipCodec.Encode(MemberSet.OfVoters(Node(1), Node(2), Node(3)))),
            new LogEntry(new LogIndex(2), term, EntryKind.NoOp, default),
        ];
        solo.Host.Receive(new AppendRequest(Node(2), Node(1), term, LogPosition.Zero, others, new LogIndex(2))).ShouldBeTrue();
        RaftResult answer = await waiting.Soon();
        (answer.End, answer.Leader).ShouldBe((RaftOutcome.Replaced, Node(2)));
        solo.Machine.History.ShouldBeEmpty();
    }

    [Fact]
    public async Task Propose_HiddenByAnInstalledSnapshot_IsUnknown()
    {
        await using SoloHost solo = await StartAsync(3);
        await ElectAsync(solo);
        Task<RaftResult> waiting = solo.Host.ProposeAsync(MapMachine.Put("x", 1)).AsTask();
        await solo.Host.SettleAsync();
        Term term = new(solo.Host.Status.Term.Value + 1);
        Snapshot snapshot =
            new(new LogPosition(new LogIndex(50), term), MemberSet.OfVoters(Node(1), Node(2), Node(3)), 0, Crc32C.Compute([]));
        solo.Host.Receive(new SnapshotChunk(Node(2), Node(1), term, snapshot, 0, default)).ShouldBeTrue();
        (await waiting.Soon()).End.ShouldBe(RaftOutcome.Unknown);
        solo.Machine.Restores.ShouldBe(1);
    }

    [Fact]
    public async Task Propose_Cancelled_StopsOnlyTheWait()
    {
        await using SoloHost solo = await StartLeaderAsync();
        TaskCompletionSource hold = new();
        solo.Store.Hold = hold;
        using CancellationTokenSource cancel = new();
        Task<RaftResult> waiting = solo.Host.ProposeAsync(MapMachine.Put("x", 1), cancel.Token).AsTask();
        await solo.Store.Held.Task.Soon();
        await cancel.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => waiting.Soon());
        solo.Store.Hold = null;
        hold.SetResult();
        await solo.UntilAsync(() => solo.Machine["x"] == 1, "the command");
    }

    [Fact]
    public async Task ChangeMembership_SenselessOrTooEarly_SaysSo()
    {
        await using SoloHost solo = await StartLeaderAsync();
        (await solo.Host.ChangeMembershipAsync(new MembershipChange(MembershipChangeKind.Promote, Node(7))).Soon()).End
            .ShouldBe(RaftOutcome.Invalid);
        (await solo.Host.ChangeMembershipAsync(new MembershipChange(MembershipChangeKind.AddLearner, Node(2))).Soon()).End
            .ShouldBe(RaftOutcome.Done);
        solo.Host.Status.Members.IsLearner(Node(2)).ShouldBeTrue();
        await using SoloHost three = await StartAsync(3);
        await ElectAsync(three);
        (await three.Host.ChangeMembershipAsync(new MembershipChange(MembershipChangeKind.AddLearner, Node(4))).Soon()).End
            .ShouldBe(RaftOutcome.ChangePending);
        (await three.Host.TransferLeadershipAsync(Node(9)).Soon()).End.ShouldBe(RaftOutcome.Invalid);
        (await three.Host.TransferLeadershipAsync(Node(2)).Soon()).End.ShouldBe(RaftOutcome.Done);
    }

    [Fact]
    public async Task ReadIndex_ConfirmedOnlyByAMajority()
    {
        await using SoloHost solo = await StartLeaderAsync();
        await solo.Host.ProposeAsync(MapMachine.Put("x", 1)).Soon();
        RaftResult answer = await solo.Host.ReadIndexAsync().Soon();
        answer.End.ShouldBe(RaftOutcome.Done);
        answer.Position.Index.ShouldBe(solo.Host.Status.Applied);
        await using SoloHost three = await StartAsync(3);
        (await three.Host.ReadIndexAsync().Soon()).End.ShouldBe(RaftOutcome.NotLeader);
        await ElectAsync(three);
        Task<RaftResult> read = three.Host.ReadIndexAsync().AsTask();
        await three.UntilAsync(() => read.IsCompleted, "a read that nobody confirms");
        (await read).End.ShouldBe(RaftOutcome.NotLeader);
    }

    /// <summary>Makes node 1 of three the leader, by a vote of node 2.</summary>
    internal static async Task ElectAsync(SoloHost solo)
    {
        await solo.UntilAsync(() => solo.Host.Status.Role == Role.PreCandidate, "an election");
        Term next = new(solo.Host.Status.Term.Value + 1);
        solo.Host.Receive(new VoteReply(Node(2), Node(1), next, IsPreVote: true, IsGranted: true)).ShouldBeTrue();
        await solo.UntilAsync(() => solo.Host.Status.Role == Role.Candidate, "a candidacy");
        solo.Host.Receive(new VoteReply(Node(2), Node(1), next, IsPreVote: false, IsGranted: true)).ShouldBeTrue();
        await solo.UntilAsync(() => solo.Host.Status.IsLeader, "leading");
    }

    private static async Task<SoloHost> LeaderWithSmallEntriesAsync()
    {
        SoloHost solo = await StartAsync(1, entryBytesMax: 100);
        await solo.UntilAsync(() => solo.Host.Status is { IsLeader: true, Applied.Value: > 0 }, "leading");
        return solo;
    }
}
