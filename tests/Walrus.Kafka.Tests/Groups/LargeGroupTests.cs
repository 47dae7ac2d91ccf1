using Walrus.Kafka.Groups;

namespace Walrus.Kafka.Tests.Groups;

/// <summary>Groups and commits at the size limits of the group log.</summary>
public sealed class LargeGroupTests
{
    [Theory]
    [InlineData(20_000 * 251, KafkaError.None)]
    [InlineData(KafkaLimits.GroupRecordBytesMax, KafkaError.UnknownMemberId)]
    public void Member_AfterACoordinatorChange_RejoinsOnlyIfTheGroupExceedsOneRecord(int bytes, KafkaError afterChange)
    {
        Bench bench = new Bench().Begin();
        string member = ((JoinGroupResponse)bench.Join("a", data: new string('x', bytes))["a"]).MemberId;
        bench.Sync("a", member, 1, member);
        bench.Heartbeat(member, 1).ShouldBe(KafkaError.None);

        bench.TakeOver();

        bench.Heartbeat(member, 1).ShouldBe(afterChange);
    }

    [Fact]
    public void Commit_LargerThanOneRecord_IsStoredInSeveral()
    {
        Bench bench = new Bench().Begin();
        GroupPosition position = new(1, 0, new string('x', 1_000));
        KeyValuePair<PositionKey, GroupPosition>[] positions =
            [.. Enumerable.Range(1, 20_000).Select(topic => KeyValuePair.Create(new PositionKey(new TopicId(topic), 0), position))];

        bench.Do((table, effects) => table.Commit("billing", new MemberReference("", null, -1), positions, bench.Now, effects));
        bench.TakeOver();

        bench.Log.Max(record => GroupRecordCodec.Encode(record).Length).ShouldBeLessThan(KafkaLimits.GroupRecordBytesMax);
        bench.Table.PositionsOf("billing").Count.ShouldBe(positions.Length);
    }

    [Fact]
    public void Snapshot_OfManyLargeGroups_DoesNotFillASegment()
    {
        Bench bench = new Bench().Begin();
        for (int group = 0; group < 20; group++)
        {
            bench.Table.Apply(Stored($"{group}", members: 5), bench.Now);
        }

        GroupStored[] snapshot = [.. bench.Table.Snapshot().OfType<GroupStored>()];

        snapshot.Length.ShouldBe(20);
        snapshot.Sum(group => group.MemberBytes()).ShouldBeInRange(1, KafkaLimits.SnapshotMemberBytesMax);
    }

    [Fact]
    public void Join_BeyondTheBytesOfAGroup_IsRejected()
    {
        Bench bench = new Bench().Begin();
        bench.Table.Apply(Stored("billing", members: KafkaLimits.GroupBytesMax >> 20), bench.Now);

        ((JoinGroupResponse)bench.Join("late")["late"]).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
    }

    /// <summary>A group with a subscription of 1 MiB for each member.</summary>
    private static GroupStored Stored(string name, int members)
    {
        StoredMember member = new("", null, new GroupClient("", ""), TimeSpan.FromSeconds(10), TimeSpan.Zero, new byte[1 << 20], default);
        StoredMember[] all = [.. Enumerable.Range(0, members).Select(id => member with { Id = $"{id}" })];
        return new GroupStored(name, "consumer", 1, "range", "0", all);
    }
}
