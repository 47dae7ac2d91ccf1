namespace Walrus.Kafka.Transactions;

/// <summary>
/// Keeps a delayed request of transaction version 1 out of the producer's next transaction, which has the same epoch (KAFKA-17754). A
/// client abandons a connection when a request times out. A request on a new connection is therefore rejected once with a retriable error:
/// a live client repeats it there, and an abandoned connection has no second request.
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
