namespace Walrus.Kafka.Coordination;

/// <summary>
/// The output of a coordinator's state machine: log records and responses. Before it sends a response, the caller must commit all records
/// emitted so far. If an append fails, the caller must discard the state machine and reload it from the log.
/// </summary>
public sealed class CoordinatorEffects
{
    /// <summary>The records to append to the coordinator's log, in order.</summary>
    public List<ICoordinatorRecord> Records { get; } = [];

    /// <summary>The responses to send. <c>Asker</c> is the opaque token with which the caller identified the request.</summary>
    public List<(object Asker, IKafkaResponse Answer)> Answers { get; } = [];

    /// <summary>Adds a response to the request that <paramref name="asker"/> identifies. Does nothing if that token is null.</summary>
    public void Answer(object? asker, IKafkaResponse answer)
    {
        if (asker is not null)
        {
            Answers.Add((asker, answer));
        }
    }
}
