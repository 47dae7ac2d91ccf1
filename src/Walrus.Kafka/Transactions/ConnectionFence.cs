namespace Walrus.Kafka.Transactions;

/// <summary>
/// Keeps a delayed request out of a producer's next transaction (KAFKA-17754). With transaction version 1, consecutive transactions share a
/// producer epoch, so the epoch cannot reveal such a request. Instead, the first request on a different connection is rejected with a
/// retriable error. A client that is waiting for the response retries on that connection, and the retry is accepted. A delayed request is
/// never retried on its connection, because the client closed that connection when the request timed out.
/// </summary>
/// <param name="Current">The connection of the last accepted request.</param>
/// <param name="Candidate">The connection of the last rejected request.</param>
/// <param name="TrustsNext">
/// Whether to accept the next request on any connection. True until the producer epoch's first request, which cannot be a delayed
/// duplicate.
/// </param>
public readonly record struct ConnectionFence(Guid Current, Guid Candidate = default, bool TrustsNext = false)
{
    /// <summary>
    /// Returns whether a request on this connection is accepted, and the fence's next state. <see cref="Guid.Empty"/> is always accepted:
    /// pass it for a client that would not retry after a rejection.
    /// </summary>
    public (ConnectionFence Next, bool IsAccepted) Check(Guid connection) =>
        connection == Guid.Empty || connection == Current || connection == Candidate || TrustsNext
            ? (new ConnectionFence(connection), true)
            : (this with { Candidate = connection }, false);
}
