namespace Walrus;

/// <summary>Starts background work on the caller's scheduler.</summary>
internal static class BackgroundWork
{
    /// <summary>
    /// Like <see cref="Task.Run(Func{Task})"/>, but uses the current task scheduler. That is the thread pool in production, and a
    /// deterministic scheduler in simulation tests. <paramref name="work"/> never runs inline or under the caller's synchronization
    /// context.
    /// </summary>
    public static Task Start(Func<Task> work, CancellationToken cancellationToken = default) =>
        Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.DenyChildAttach, TaskScheduler.Current).Unwrap();

    /// <summary>Starts <paramref name="work"/> on the current task scheduler, and returns a task for its result.</summary>
    public static Task<T> Start<T>(Func<Task<T>> work, CancellationToken cancellationToken = default) =>
        Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.DenyChildAttach, TaskScheduler.Current).Unwrap();
}
