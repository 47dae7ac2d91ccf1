namespace Walrus.Kafka.Groups;

/// <summary>
/// The JoinGroup response for a restarted static leader. Version 9 tells it to skip the assignment (KIP-814). Earlier versions treat it as
/// a follower.
/// </summary>
internal sealed record StaticLeaderJoinResponse(JoinGroupResponse Skipping, JoinGroupResponse Following) : IKafkaResponse
{
    private const short SkipsFrom = 9;

    /// <inheritdoc/>
    public void Write(KafkaWriter to) => (to.Version >= SkipsFrom ? Skipping : Following).Write(to);
}
