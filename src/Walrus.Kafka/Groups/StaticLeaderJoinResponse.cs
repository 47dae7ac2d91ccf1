namespace Walrus.Kafka.Groups;

/// <summary>
/// The JoinGroup response for a group leader that is a restarted static member, and must not compute a new assignment. From version 9, the
/// response sets <c>skip_assignment</c> (KIP-814). In earlier versions, it addresses the member as a follower.
/// </summary>
internal sealed record StaticLeaderJoinResponse(JoinGroupResponse Skipping, JoinGroupResponse Following) : IKafkaResponse
{
    private const short SkipsFrom = 9;

    /// <inheritdoc/>
    public void Write(KafkaWriter to) => (to.Version >= SkipsFrom ? Skipping : Following).Write(to);
}
