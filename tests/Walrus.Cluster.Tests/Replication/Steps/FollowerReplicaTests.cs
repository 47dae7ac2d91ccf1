using Walrus.Cluster.Replication;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Steps;

public sealed class FollowerReplicaTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Take_AnEmptyMessage_RespondsOnlyToANewAttempt(long attempt, bool responds)
    {
        Offset end = new(5);
        FollowerReplica follower = new(Life(1), Epoch(1), Offset.Zero, Offset.Zero);
        follower.Take(new LeaderMessage(Life(1), Epoch(1), 1, Offset.Zero, end, Offset.Zero)).ShouldBe(TakeOutcome.Append);
        follower.Stored(end);
        _ = follower.TakeAnswer();

        _ = follower.Take(new LeaderMessage(Life(1), Epoch(1), attempt, end, end, end));
        (follower.Committed, follower.HasPendingResponse).ShouldBe((end, responds));
    }
}
