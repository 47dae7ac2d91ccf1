namespace Walrus.Client;

/// <summary>Processes the records of a queue. The host resolves the handler in a new scope for each record.</summary>
/// <typeparam name="T">The value's type.</typeparam>
public interface IRecordHandler<T>
{
    /// <summary>
    /// Processes a record. Return to accept it, throw to retry it, or call <see cref="QueueRecord{T}.Reject"/> to send it to the dead
    /// letters. Delivery is at least once, so the handler must be idempotent.
    /// </summary>
    /// <param name="record">The record. Its lock is renewed while the handler runs.</param>
    /// <param name="cancellationToken">
    /// Cancelled after <see cref="QueueOptions.HandlerTimeout"/>, or when a shutdown has lasted for
    /// <see cref="QueueOptions.ShutdownTimeout"/>.
    /// </param>
    Task HandleAsync(QueueRecord<T> record, CancellationToken cancellationToken);
}
