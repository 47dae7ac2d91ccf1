namespace Walrus.Client;

/// <summary>Runs the handlers of a hosted queue in a database transaction, once for each record.</summary>
internal interface IQueueInbox
{
    /// <summary>Runs the queue's consumer, and maintains the inbox meanwhile.</summary>
    /// <exception cref="QueueSetupException">The inbox is unusable, so every record would fail.</exception>
    /// <param name="consume">Takes the most handlers that the database can run at once.</param>
    /// <param name="stopping">Ends the maintenance.</param>
    Task RunAsync(Func<int, Task> consume, CancellationToken stopping);

    /// <summary>Skips a repeat. Otherwise calls <paramref name="handle"/> in a new scope, and commits if it returns true.</summary>
    Task HandleOnceAsync(Delivery delivery, Func<IServiceProvider, Task<bool>> handle, CancellationToken cancellationToken);
}
