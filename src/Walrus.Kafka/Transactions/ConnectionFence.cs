namespace Walrus.Kafka.Transactions;

/// <summary>
/// With transaction version 1, consecutive transactions share an epoch, so a delayed request could enter the producer's next transaction
/// (KAFKA-17754). To prevent that, the first request on a new connection is rejected with a retriable error. A live client repeats the
/// request on that connection. A client abandons a connection when a request times out, so a delayed request is not repeated there.
/// </summary>
/// <param name="Current">The connection of the last accepted request.</param>
/// <param name="Candidate">The connection of the last rejected request.</param>
/// <param name="TrustsNext">True while no request of this epoch has been accepted, so that none can be a late copy.</param>
public readonly record struct ConnectionFence(Guid Current, Guid Candidate = default, bool TrustsNext = false)
{
    /// <summary>Checks a request and returns the next state. <see cref="Guid.Empty"/> stands for a client that does not retry.</summary>
    public (ConnectionFence Next, bool IsAccepted) Check(Guid connection) =>
        connection == Guid.Empty || connection == Current || connection == Candidate || TrustsNext
            ? (new ConnectionFence(connection), true)
            : (this with { Candidate = connection }, false);
}
