using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

public sealed class GroupTableTests
{
    private readonly Bench _bench = new Bench().Begin();

    [Fact]
    public void Join_ByAClientThatAsksTwice_GivesAnIdFirst()
    {
        JoinGroupResponse first = (JoinGroupResponse)_bench.Join("a", version: 4)["a"];
        first.Error.ShouldBe(KafkaError.MemberIdRequired);
        JoinGroupResponse second = (JoinGroupResponse)_bench.Join("a", first.MemberId, version: 4)["a"];
        (second.Error, second.Generation, second.Leader, second.Members.Count).ShouldBe((KafkaError.None, 1, first.MemberId, 1));
    }

    [Fact]
    public void Join_OfASecondMember_WaitsForTheFirstAndKeepsItAsLeader()
    {
        (string leader, string follower) = _bench.Settle();
        _bench.Heartbeat(leader, 2).ShouldBe(KafkaError.None);
        _bench.Heartbeat(follower, 2).ShouldBe(KafkaError.None);
        _bench.Heartbeat(follower, 1).ShouldBe(KafkaError.IllegalGeneration);
    }

    [Fact]
    public void Join_OfTheFirstMembers_WaitsForMore()
    {
        Bench bench = new Bench(TimeSpan.FromSeconds(3)).Begin();
        bench.Join("a").ShouldBeEmpty();
        bench.Pass(2).ShouldBeEmpty();
        bench.Join("b").ShouldBeEmpty();
        bench.Pass(2).ShouldBeEmpty("the second one has made it wait as long again");
        bench.Pass(1).Count.ShouldBe(2);
    }

    /// <summary>A static member that is away is waited for, and then there is nothing else that could end the wait.</summary>
    [Fact]
    public void Advance_OfAGroupThatGivesItsMembersNoTimeToJoin_ComesToAnEnd()
    {
        string away = ((JoinGroupResponse)_bench.Join("a", instance: "a", rebalanceSeconds: 0)["a"]).MemberId;
        _bench.Do((table, effects) =>
            table.Sync(
                new SyncGroupRequest("billing", new MemberReference(away, "a", 1), null, null, ChecksProtocol: false, []),
                "a",
                _bench.Now,
                effects));
        _bench.Join("b", rebalanceSeconds: 0).ShouldBeEmpty();
        string leaving = _bench.Table.Describe("billing", 0).Members.Single(member => member.InstanceId is null).MemberId;
        _bench.Do((table, effects) =>
            table.Leave(new LeaveGroupRequest("billing", [new LeavingMember(leaving, null)]), _bench.Now, effects));

        _bench.Pass(0).ShouldBeEmpty();

        _bench.Table.NextDeadline.ShouldNotBeNull().ShouldBeGreaterThan(_bench.Now);
    }

    [Fact]
    public void Join_WithoutAProtocolInCommon_IsRefusedAndDisturbsNobody()
    {
        (string leader, _) = _bench.Settle();
        ((JoinGroupResponse)_bench.Join("c", protocols: "roundrobin")["c"]).Error.ShouldBe(KafkaError.InconsistentGroupProtocol);
        _bench.Heartbeat(leader, 2).ShouldBe(KafkaError.None);
    }

    [Fact]
    public void Join_OfAFollowerWithTheSameData_GetsThePresentGeneration()
    {
        (string leader, string follower) = _bench.Settle();
        ((JoinGroupResponse)_bench.Join("b", follower)["b"]).Generation.ShouldBe(2);
        _bench.Join("a", leader).ShouldBeEmpty("a leader that joins again wants to assign anew");
        _bench.Heartbeat(follower, 2).ShouldBe(KafkaError.RebalanceInProgress);
    }

    [Fact]
    public void Advance_AMemberThatDoesNotJoinInTime_IsLeftOut()
    {
        string slow = ((JoinGroupResponse)_bench.Join("a", rebalanceSeconds: 5)["a"]).MemberId;
        _bench.Sync("a", slow, 1, slow);
        _bench.Join("b", rebalanceSeconds: 5).ShouldBeEmpty();
        JoinGroupResponse joined = (JoinGroupResponse)_bench.Pass(5)["b"];
        (joined.Generation, joined.Leader).ShouldBe((2, joined.MemberId));
        _bench.Heartbeat(slow, 1).ShouldBe(KafkaError.UnknownMemberId);
    }

    [Fact]
    public void Advance_ASilentMember_IsGone()
    {
        string alone = ((JoinGroupResponse)_bench.Join("a")["a"]).MemberId;
        _bench.Sync("a", alone, 1, alone);
        _bench.Pass(9);
        _bench.Heartbeat(alone, 1).ShouldBe(KafkaError.None);
        _bench.Pass(9);
        _bench.Heartbeat(alone, 1).ShouldBe(KafkaError.None);
        _bench.Pass(10);
        _bench.Heartbeat(alone, 1).ShouldBe(KafkaError.UnknownMemberId);
        _bench.Table.Describe("billing", 0).State.ShouldBe("Empty");
    }

    [Fact]
    public void Advance_ALeaderThatBringsNoAssignments_IsLeftOut()
    {
        string leader = ((JoinGroupResponse)_bench.Join("a")["a"]).MemberId;
        _bench.Sync("a", leader, 1, leader);
        _bench.Join("b");
        string follower = ((JoinGroupResponse)_bench.Join("a", leader)["b"]).MemberId;
        _bench.Sync("b", follower, 2).ShouldBeEmpty();
        _bench.Now += TimeSpan.FromSeconds(9);
        _bench.Heartbeat(leader, 2);
        ((SyncGroupResponse)_bench.Pass(60)["b"]).Error.ShouldBe(KafkaError.RebalanceInProgress);
    }

    [Fact]
    public void Join_OfAStaticMemberAfterARestart_KeepsGenerationAndAssignment()
    {
        string before = ((JoinGroupResponse)_bench.Join("a", instance: "one")["a"]).MemberId;
        _bench.Do((table, effects) => table.Sync(
            new SyncGroupRequest(
                "billing",
                new MemberReference(before, "one", 1),
                null,
                null,
                ChecksProtocol: false,
                [new MemberAssignment(before, new byte[] { 5 })]), "a", _bench.Now, effects));
        _bench.Join("b", instance: "one", data: "other topics")["b"].ShouldNotBeNull();
        _bench.Heartbeat(before, 1, "one").ShouldBe(KafkaError.FencedInstanceId);
        string now = _bench.Table.Describe("billing", 0).Members.Single().MemberId;
        now.ShouldNotBe(before);
        _bench.Heartbeat(now, 1, "one").ShouldBe(KafkaError.None);
    }

    [Fact]
    public void TakeOver_ByAnotherCoordinator_GoesUnnoticed()
    {
        (string leader, string follower) = _bench.Settle();
        _bench.Do((table, effects) => table.Commit(
            "billing",
            new MemberReference(leader, null, 2),
            [KeyValuePair.Create(new PositionKey(new TopicId(7), 1), new GroupPosition(5, 3, "note"))],
            _bench.Now,
            effects));

        _bench.TakeOver();

        _bench.Heartbeat(leader, 2).ShouldBe(KafkaError.None);
        _bench.Heartbeat(follower, 2).ShouldBe(KafkaError.None);
        _bench.Table.PositionsOf("billing")[new PositionKey(new TopicId(7), 1)].ShouldBe(new GroupPosition(5, 3, "note"));
        SyncGroupResponse assignment = (SyncGroupResponse)_bench.Sync("b", follower, 2)["b"];
        System.Text.Encoding.ASCII.GetString(assignment.Assignment.Span).ShouldBe("for " + follower);
        ((JoinGroupResponse)_bench.Join("b", follower)["b"]).Generation.ShouldBe(2, "the same data is no reason to balance");
    }

    [Fact]
    public void Commit_FromOutside_IsForGroupsWithoutMembersOnly()
    {
        KeyValuePair<PositionKey, GroupPosition>[] positions =
            [KeyValuePair.Create(new PositionKey(new TopicId(7), 0), new GroupPosition(5, -1, ""))];
        MemberReference outside = new("", null, -1);
        KafkaError error = default;
        _bench.Do((table, effects) => error = table.Commit("billing", outside, positions, _bench.Now, effects));
        error.ShouldBe(KafkaError.None);
        _bench.Join("a");
        _bench.Do((table, effects) => error = table.Commit("billing", outside, positions, _bench.Now, effects));
        error.ShouldBe(KafkaError.UnknownMemberId);
    }

    [Fact]
    public void Advance_AGroupWithoutMembers_IsForgottenAfterAYear()
    {
        _bench.Table.Apply(new PositionsStored("billing", [new(new(TopicId.First, 0), new(1, 0, ""))]), _bench.Now);
        string alone = ((JoinGroupResponse)_bench.Join("a")["a"]).MemberId;
        _bench.Do((table, effects) => table.Leave(new LeaveGroupRequest("billing", [new LeavingMember(alone, null)]), _bench.Now, effects));
        _bench.Pass(TimeSpan.FromDays(364.9).TotalSeconds);
        _bench.Table.Count.ShouldBe(1);
        _bench.Pass(TimeSpan.FromDays(0.2).TotalSeconds);
        _bench.Table.Count.ShouldBe(0);
        _bench.Log[^1].ShouldBe(new GroupForgotten("billing"));
    }

    [Fact]
    public void Snapshot_IntoAnEmptyTable_GivesTheSameSnapshot()
    {
        _bench.Settle();
        _bench.Do((table, effects) => table.Commit(
            "other",
            new MemberReference("", null, -1),
            [
                .. Enumerable.Range(0, 2_500)
                .Select(i => KeyValuePair.Create(new PositionKey(new TopicId(7), i), new GroupPosition(i, i, "n"))),
            ],
            _bench.Now,
            effects));
        string[] before = [.. _bench.Table.Snapshot().Select(record => Convert.ToHexString(GroupRecordCodec.Encode(record)))];
        before.Length.ShouldBe(5);
        GroupTable copy = new(TimeSpan.Zero, Guid.NewGuid);
        foreach (string record in before)
        {
            copy.Apply(GroupRecordCodec.Decode(Convert.FromHexString(record))!, _bench.Now);
        }

        copy.Snapshot().Select(record => Convert.ToHexString(GroupRecordCodec.Encode(record))).ShouldBe(before);
    }
}
