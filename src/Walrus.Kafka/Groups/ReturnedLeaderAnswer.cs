namespace Walrus.Kafka.Groups;

/// <summary>
/// JoinGroup's answer to a static leader that has come back: from version 9 on it can be told to skip the assigning; before, it must not believe that it leads.
/// </summary>
/// <param name="Skipping">From version 9 on.</param>
/// <param name="Following">Before.</param>
internal sealed record ReturnedLeaderAnswer(JoinGroupAnswer Skipping, JoinGroupAnswer Following) : IKafkaAnswer
{
    private const short SkipsFrom = 9;

    /// <inheritdoc/>
    public void Write(KafkaWriter to) => (to.Version >= SkipsFrom ? Skipping : Following).Write(to);
}
