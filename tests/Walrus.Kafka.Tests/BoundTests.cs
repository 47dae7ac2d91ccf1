using System.Buffers.Binary;
using Walrus.Kafka.Tests.Groups;

namespace Walrus.Kafka.Tests;

/// <summary>What happens at the bounds of <see cref="KafkaLimits"/>.</summary>
public sealed class BoundTests
{
    [Theory]
    [InlineData(KafkaLimits.RequestItemsMax, false)]
    [InlineData(KafkaLimits.RequestItemsMax + 1, true)]
    public void Read_ArraysWithSoManyItemsTogether_BreaksAboveTheBound(int items, bool isBroken)
    {
        byte[] bytes = new byte[(2 * sizeof(int)) + items];
        BinaryPrimitives.WriteInt32BigEndian(bytes, 1);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(int) + 1), items - 1);
        KafkaReader from = new(bytes, 0, isFlexible: false);
        from.Values(static (ref KafkaReader item) => item.Int8());
        from.Values(static (ref KafkaReader item) => item.Int8());
        from.IsBroken.ShouldBe(isBroken);
    }

    [Theory]
    [InlineData(KafkaLimits.RequestItemsMax)]
    [InlineData(int.MaxValue)]
    public void Read_ACountOrLengthBeyondTheRequest_BreaksAndTakesNoMemory(int claimed)
    {
        byte[] bytes = new byte[100];
        BinaryPrimitives.WriteInt32BigEndian(bytes, claimed);
        KafkaReader array = new(bytes, 0, isFlexible: false);
        KafkaReader payload = new(bytes, 0, isFlexible: false);
        long before = GC.GetAllocatedBytesForCurrentThread();
        array.Values(static (ref KafkaReader item) => item.Int64());
        payload.Bytes();
        long taken = GC.GetAllocatedBytesForCurrentThread() - before;
        (array.IsBroken, payload.IsBroken).ShouldBe((true, true));
        taken.ShouldBeLessThan(10_000);
    }

    [Fact]
    public void Join_OfOneMemberTooMany_IsRefused()
    {
        Bench bench = new Bench(TimeSpan.FromSeconds(3)).Begin();
        for (int member = 0; member < KafkaLimits.GroupMembersMax; member++)
        {
            bench.Join($"{member}").ShouldBeEmpty();
        }

        ((JoinGroupResponse)bench.Join("late")["late"]).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
    }

    [Theory]
    [InlineData(KafkaLimits.MemberBytesMax, KafkaError.None)]
    [InlineData(KafkaLimits.MemberBytesMax + 1, KafkaError.InvalidRequest)]
    public void Join_OfAMemberThatSaysSoMuch_IsRefusedAboveTheBound(int bytes, KafkaError error) =>
        ((JoinGroupResponse)new Bench().Begin().Join("a", data: new string('x', bytes - "range".Length))["a"]).Error.ShouldBe(error);

    [Fact]
    public void CommitAndJoin_OfOneGroupTooMany_AreRefused()
    {
        Bench bench = new Bench().Begin();
        KafkaError Commit(int group) =>
            bench.Table.Commit(
                $"{group}", new MemberReference("", null, -1), [new(new(new TopicId(1), 0), new(1, 0, ""))], bench.Now, new());
        Enumerable.Range(0, KafkaLimits.GroupsPerCoordinatorMax).Select(Commit).Distinct().ShouldBe([KafkaError.None]);
        (Commit(-1), Commit(0)).ShouldBe((KafkaError.InvalidGroupId, KafkaError.None));
        ((JoinGroupResponse)bench.Join("a")["a"]).Error.ShouldBe(KafkaError.GroupMaxSizeReached);
    }
}
