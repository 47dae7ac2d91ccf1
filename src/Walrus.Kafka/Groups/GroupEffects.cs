namespace Walrus.Kafka.Groups;

/// <summary>
/// The output of the group state machine. The caller must commit all earlier records before it sends a response. If an append fails, the
/// caller must discard the table and reload it from the log.
/// </summary>
public sealed class GroupEffects
{
    /// <summary>The records to append to the group log, in order.</summary>
    public List<GroupRecord> Records { get; } = [];

    /// <summary>The responses to send, each with the caller's token for its request.</summary>
    public List<(object Asker, IKafkaResponse Answer)> Answers { get; } = [];

    /// <summary>Adds a response. Does nothing if the request token is null.</summary>
    public void Answer(object? asker, IKafkaResponse answer)
    {
        if (asker is not null)
        {
            Answers.Add((asker, answer));
        }
    }
}
