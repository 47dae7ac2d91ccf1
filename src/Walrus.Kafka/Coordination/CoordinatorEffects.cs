namespace Walrus.Kafka.Coordination;

/// <summary>
/// The output of a coordinator's state machine. The caller must commit all earlier records before it sends a response. If an append fails,
/// the caller must discard the table and reload it from the log.
/// </summary>
public sealed class CoordinatorEffects
{
    /// <summary>The records to append to the coordinator's log, in order.</summary>
    public List<ICoordinatorRecord> Records { get; } = [];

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
