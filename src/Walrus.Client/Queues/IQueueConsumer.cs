namespace Walrus.Client;

/// <summary>Consumes queues without a host, at least once. All consumers of a group share the topic's records. Thread-safe.</summary>
/// <remarks>Both methods throw if the queue cannot be set up. After that, they retry through outages.</remarks>
public interface IQueueConsumer
{
    /// <summary>
    /// Receives records one at a time. The loop's body must accept, release or reject each. If it leaves the loop before that, the record
    /// is released.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="group">The group. A new one begins at the topic's oldest record.</param>
    /// <param name="options">The options, or null for the defaults. <see cref="QueueOptions.Concurrency"/> must be 1.</param>
    /// <param name="cancellationToken">Ends the enumeration with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="InvalidOperationException">The loop continued without an outcome for the previous record.</exception>
    /// <exception cref="WalrusException">The queue cannot be set up or read.</exception>
    IAsyncEnumerable<QueueRecord<T>> ReceiveAsync<T>(
        string topic, string group, QueueOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Passes records to a handler until cancellation, and then completes normally.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="group">The group. A new one begins at the topic's oldest record.</param>
    /// <param name="handler">Works like <see cref="IRecordHandler{T}.HandleAsync"/>.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">Begins the shutdown, in which running handlers finish.</param>
    /// <exception cref="WalrusException">The queue cannot be set up or read.</exception>
    Task ProcessAsync<T>(
        string topic,
        string group,
        Func<QueueRecord<T>, CancellationToken, Task> handler,
        QueueOptions? options = null,
        CancellationToken cancellationToken = default);
}
